# SPDX-License-Identifier: Apache-2.0
- name: Ask which release runs
  ansible.builtin.command: quorumctl status --json
  register: quorumd_listed
  changed_when: false
  failed_when: quorumd_listed.stdout == ''
  check_mode: false
  delegate_to: "{{ quorumd_members | first }}"
  run_once: true

- name: Restart in place
  when: quorumd_in_place
  block:
    - name: Check the machine
      ansible.builtin.command: quorumd --check
      changed_when: false
      when: quorumd_found.needs_restart

    - ansible.builtin.import_tasks: healthy.yml
      when: inventory_hostname in quorumd_members[:1]

    - name: Restart quorumd
      ansible.builtin.command:
        cmd: quorumctl {{ item }}
        removes: /etc/quorumd/quorumd.yaml # so that --check reports it
      loop: >-
        {{ ['cluster restart'] if quorumd_outdated | length == quorumd_configuration.nodes | length
           else quorumd_outdated | map(attribute='node') | map('regex_replace', '^', 'node restart ') | list }}
      register: quorumd_restarted
      when: inventory_hostname in quorumd_members[:1] and quorumd_restarted.rc | default(0) == 0

    - ansible.builtin.import_tasks: joined.yml
      when: quorumd_found.needs_restart

- name: Restart an earlier release, one node at a time
  ansible.builtin.include_tasks: restart_earlier.yml
  loop: "{{ quorumd_outdated | map(attribute='host') | list }}"
  loop_control: {loop_var: quorumd_turn}
  when: quorumd_turn == inventory_hostname and not quorumd_in_place
