# SPDX-License-Identifier: Apache-2.0
- name: Wait until every node is up, and the cluster is healthy
  ansible.builtin.command: quorumctl status
  register: quorumd_status
  until: quorumd_status.rc == 0
  retries: "{{ quorumd_join_timeout | int // 2 }}"
  delay: 2
  changed_when: false
  check_mode: false
