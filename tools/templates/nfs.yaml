# SPDX-License-Identifier: Apache-2.0
# A folder that is exported by NFSv4. The kernel has one NFS server: one such group in a cluster, with as many exports as needed.
# The locks of NFSv3 need ocf:heartbeat:nfsserver in place of the unit, and of the settings below only PartOf and the exports.
# That agent is slower. Give it nfs_shared_infodir: /srv/nfs/state, and the address as nfs_server_scope and as nfs_ip,
# which needs a name in the DNS or in /etc/hosts.
# Every node: apt install nfs-kernel-server, and then the following. A client gets its locks back only if the
# server has the same name on all nodes, and finds it in nfsdcld's records. Those move with the disk, so nfsdcld ends with the server.
#   systemctl disable --now nfs-server nfsdcld
#   systemctl mask --now rpcbind rpcbind.socket rpc-statd rpc-statd-notify  # unless the node mounts NFSv3
#   mkdir -p /srv/nfs /etc/exports.d /etc/nfs.conf.d /etc/systemd/system/nfsdcld.service.d /etc/systemd/system/nfs-server.service.d
#   ln -s /srv/nfs/state/exports /etc/exports.d/cluster.exports  # after a change of it: exportfs -r on the owner
#   printf '%s\n' '[nfsd]' vers3=n lease-time=18 '[nfsdcld]' storagedir=/srv/nfs/state/nfsdcld >/etc/nfs.conf.d/cluster.conf
#   printf '%s\n' '[Unit]' PartOf=nfs-server.service >/etc/systemd/system/nfsdcld.service.d/cluster.conf
#   printf '%s\n' '[Service]' ExecStart= 'ExecStart=unshare --uts sh -c "hostname 10.0.0.12 && exec rpc.nfsd"' \
#     >/etc/systemd/system/nfs-server.service.d/cluster.conf
#   systemctl daemon-reload
#   modprobe nfsd && echo nfsd >/etc/modules-load.d/nfsd.conf  # or each takeover waits for the kernel's modules
# A client: mount -t nfs4 10.0.0.12:/srv/nfs/data /mnt
# TCP doubles its pause after each try. Linux makes a new connection after lease-time (by default 90 s), but not before 18 s.
# The price of a short lease: a client that is cut off for longer can lose its locks to another.
# After a takeover, nobody can open a file until all clients are back, for at most 90 s. An idle one comes within lease-time.
# Once, on one node: mkfs.ext4 -L nfs on the disk, and while it is mounted on /srv/nfs:
#   mkdir /srv/nfs/state /srv/nfs/data
#   echo '/srv/nfs/data 10.0.0.0/24(rw,sync,no_subtree_check,fsid=12)' >/srv/nfs/state/exports
groups:
  nfs:
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d12}}
      files: {type: "ocf:quorumd:filesystem", needs: disk, parameters: {device: LABEL=nfs, directory: /srv/nfs}}
      server:
        type: systemd:nfs-server.service
        needs: files
        check_tcp: 127.0.0.1:2049
        on_quorum_loss: stop  # the kernel's threads cannot be frozen
      # Last to come and first to go: a client that reaches a server without its exports gets "stale file handle".
      address: {type: "ocf:quorumd:address", needs: server, parameters: {ip: 10.0.0.12}}
