# shellcheck shell=bash
# Two machines with systemd run the package of the release 19fc7e7, and are upgraded in maintenance, as the manual says. Needs `make deb`
# SPDX-License-Identifier: Apache-2.0
# shellcheck source=vm-test/server.sh
. "$VM_HERE/server.sh"
# shellcheck disable=SC2034  # for guest_exec
GUEST_EXEC_SECONDS=200
home=$VM_RUN/overlay/install/root
nodes=(node1 node2)

need() { check "$@"; [ "$VM_FAILED" = 0 ] || die "$1"; }
server() { guest_exec node1 "pgrep -xf '/bin/sleep 9999' | cat"; }
is_healthy() { guest_exec "$1" "quorumctl status >/dev/null"; }
# shellcheck disable=SC2016  # the guest's shell expands it
runs_installed() { guest_exec "$1" 'cmp /proc/$(systemctl show -P MainPID quorumd)/exe /usr/sbin/quorumd'; }
fails() { ! "$@"; }

image_prepare
servers_with_systemd
servers_packages 19fc7e7
"$VM_TREE/build/quorumctl" keygen "$home/key" >/dev/null
cat >"$home/quorumd.yaml" <<END
cluster: shop
key_file: /root/key
nodes: {node1: {id: 1, addresses: [10.77.0.1]}, node2: {id: 2, addresses: [10.77.0.2]}}
groups: {web: {command: /bin/sleep 9999, preferred_owners: [node1]}}
END
for name in "${nodes[@]}"; do server_start "$name" systemd=yes net.ifnames=0; done
for name in "${nodes[@]}"; do
  guest_ready "$name" 400
  need "$name runs the release" guest_exec "$name" "dpkg -i /root/old/quorumd_*.deb && mkdir -p /etc/quorumd &&
    sed '1i node: $name' /root/quorumd.yaml >/etc/quorumd/quorumd.yaml && quorumctl cluster create && systemctl enable --now quorumd"
done
need "the cluster is healthy" wait_until 120 is_healthy node1
before=$(server)
need "the service runs on node1" [ -n "$before" ]

for name in "${nodes[@]}"; do
  need "$name: apt takes the package for an upgrade" guest_exec "$name" \
    "apt-get install -y /root/new/quorumd_*.deb >/root/said && grep '^1 upgraded' /root/said"
  check "that has not restarted quorumd" fails runs_installed "$name"
  need "quorumd is restarted" guest_exec "$name" "quorumctl maintenance on $name && systemctl restart quorumd"
  need "it has quorum" wait_until 100 guest_exec "$name" "quorumctl why >/dev/null"
  need "the maintenance ends" guest_exec "$name" "quorumctl maintenance off $name"
  check "it is the new one" runs_installed "$name"
  need "the cluster is healthy" wait_until 120 is_healthy "$name"
  check "the service has run on" [ "$(server)" = "$before" ]
done
check "a new command works across the nodes" guest_exec node2 "quorumctl group restart web"
check "and the group moves" guest_exec node1 "quorumctl group move web node2"
