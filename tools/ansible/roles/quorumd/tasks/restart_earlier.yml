# SPDX-License-Identifier: Apache-2.0
# A release before 0.4.0 restarts in maintenance, so that no group stops or moves.
# The next run completes a restart that was interrupted.
- name: Prepare the restart
  when: "'interrupted' not in quorumd_found.is"
  check_mode: false
  block:
    - ansible.builtin.import_tasks: healthy.yml

    - name: Read the groups
      ansible.builtin.command: quorumctl group list --json
      register: quorumd_groups
      changed_when: false

    - name: Require that no operator has begun a maintenance here
      ansible.builtin.assert:
        that: quorumd_groups.stdout | from_json | selectattr('maintenance', 'eq', quorumd_node) | list == []
        fail_msg: quorumd needs a restart. Run this play again after "quorumctl maintenance off {{ quorumd_node }}".
        quiet: true

- name: Restart quorumd
  ansible.builtin.shell:
    cmd: |
      set -e
      quorumd --check
      touch {{ quorumd_restarting }}
      if systemctl is-active quorumd; then quorumctl maintenance on {{ quorumd_node | quote }}; fi
      systemctl restart quorumd
    removes: /etc/quorumd/quorumd.yaml # so that --check reports it

- ansible.builtin.import_tasks: joined.yml

- name: End the maintenance
  ansible.builtin.shell: quorumctl maintenance off {{ quorumd_node | quote }} && rm {{ quorumd_restarting }}
