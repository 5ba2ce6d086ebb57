# SPDX-License-Identifier: Apache-2.0
quorumd_own: "{{ quorumd_node_settings | combine({'node': quorumd_node, 'key_file': quorumd_key_file}) }}"
# to_nice_yaml would write a value from the vault as its ciphertext.
quorumd_plain: "{{ quorumd_configuration | to_json(vault_to_text=true) | from_json }}"
quorumd_file_text: >-
  {{ quorumd_own | to_json(vault_to_text=true) | from_json | combine(quorumd_plain, recursive=true)
     | to_nice_yaml(indent=2, sort_keys=false) }}
quorumd_state_dir: "{{ quorumd_own.state_dir | default('/var/lib/quorumd') }}"
quorumd_socket: "{{ quorumd_own.api.socket | default(quorumd_own.run_dir | default('/run/quorumd') ~ '/api.sock') }}"
quorumd_own_digest: "{{ quorumd_own | to_json(sort_keys=true) | hash('sha256') }}"
# The role's notes: the digest of the node settings that it last started quorumd with, and that it has begun a maintenance.
quorumd_started_with: /etc/quorumd/.ansible-started-with
quorumd_restarting: /etc/quorumd/.ansible-restarting

quorumd_all: "{{ ansible_play_hosts | map('extract', hostvars, 'quorumd_found') | list }}"
quorumd_members: "{{ quorumd_all | selectattr('is', 'contains', 'quorate') | map(attribute='host') | list }}"
quorumd_is_new: "{{ quorumd_all | selectattr('is', 'contains', 'has-run') | list == [] }}"
quorumd_outdated: "{{ quorumd_all | selectattr('needs_restart') | list }}"
# A release before 0.4.0 tells no version, and does not know `quorumctl node restart`.
quorumd_in_place: >-
  {{ (quorumd_listed.stdout | from_json).nodes | selectattr('member') | map(attribute='version', default='') | reject | list == []
     and quorumd_all | selectattr('is', 'contains', 'interrupted') | list == [] }}
