# SPDX-License-Identifier: Apache-2.0
# A node that is created beside an existing cluster would have a vote that nobody has given it.
- name: Require all nodes, or a member with quorum
  ansible.builtin.assert:
    that: >-
      quorumd_members != []
      or (quorumd_is_new and quorumd_all | map(attribute='node') | sort == quorumd_configuration.nodes | sort)
    fail_msg: >-
      A new cluster needs each of its nodes in the play, and an existing one a member with quorum.
      Do not use `serial`; check --limit, quorumd_node and "quorumctl why".
    quiet: true
  run_once: true

- name: Create the directory
  ansible.builtin.file: {path: /etc/quorumd, state: directory, mode: "0750"}

- name: Distribute the cluster key
  vars:
    quorumd_holders: "{{ quorumd_all | selectattr('is', 'contains', 'has-key') | map(attribute='host') | list }}"
    quorumd_holder: "{{ (quorumd_members + quorumd_holders + ansible_play_hosts) | first }}"
  when: quorumd_holders != ansible_play_hosts
  block:
    - name: Create the key
      ansible.builtin.command: {argv: [quorumctl, keygen, "{{ quorumd_key_file }}"], creates: "{{ quorumd_key_file }}"}
      when: quorumd_is_new and inventory_hostname == quorumd_holder

    - name: Require the existing key
      ansible.builtin.assert:
        that: quorumd_is_new or quorumd_holder in quorumd_holders
        fail_msg: "{{ quorumd_holder }} has no {{ quorumd_key_file }}: set quorumd_key_file to its key_file."
        quiet: true
      run_once: true

    - name: Read the key
      ansible.builtin.slurp: {src: "{{ quorumd_key_file }}"}
      register: quorumd_key
      no_log: true
      when: inventory_hostname == quorumd_holder and not ansible_check_mode

    - name: Write the key
      ansible.builtin.copy:
        content: "{{ hostvars[quorumd_holder].quorumd_key.content | default('') | b64decode }}"
        dest: "{{ quorumd_key_file }}"
        mode: "0600"
        force: false
      no_log: true
      diff: false

# A configuration may have passwords. So the tasks that get it log nothing, and only quorumctl's messages and keys are shown.
- name: Check the configuration
  ansible.builtin.command: {cmd: quorumctl config check -, stdin: "{{ quorumd_file_text }}"}
  register: quorumd_checked
  changed_when: false
  failed_when: false
  no_log: true

- name: Require a valid configuration
  ansible.builtin.assert:
    that: quorumd_checked.rc | default(0) == 0
    fail_msg: "{{ quorumd_checked.stderr_lines | default([]) | join('; ') }}"
    quiet: true

- name: Write the node's file
  ansible.builtin.copy: {content: "{{ quorumd_file_text }}", dest: /etc/quorumd/quorumd.yaml, mode: "0640"}
  no_log: true
  diff: false

- name: Apply the cluster configuration
  ansible.builtin.command:
    cmd: quorumctl config {{ 'diff' if ansible_check_mode else 'apply --yes' }} --keep-state --json -
    stdin: "{{ quorumd_plain | to_nice_yaml(indent=2, sort_keys=false) }}"
  register: quorumd_applied
  changed_when: quorumd_applied.stdout not in ['', '[]']
  failed_when: false
  check_mode: false
  no_log: true
  when: inventory_hostname in quorumd_members[:1]

- name: Require that the cluster has taken it
  ansible.builtin.assert:
    that: quorumd_applied.rc == 0 or (ansible_check_mode and quorumd_applied.stdout != '')
    fail_msg: "{{ quorumd_applied.stderr_lines | join('; ') }}"
    quiet: true
  when: quorumd_applied is not skipped

- name: Show the settings that differ
  ansible.builtin.debug:
    msg: "{{ quorumd_applied.stdout | from_json | map(attribute='key') | list + quorumd_applied.stderr_lines }}"
  when: quorumd_applied is changed
