# SPDX-License-Identifier: Apache-2.0
# A folder that is exported by NFS. The kernel has one NFS server: one such group in a cluster, with as many exports as needed.
# Every node: apt install nfs-kernel-server resource-agents, and then the following. nfsdcld has the clients' records open,
# which move with the disk: it must end with the server.
#   mkdir -p /srv/nfs /etc/systemd/system/nfsdcld.service.d
#   printf '%s\n' '[Unit]' 'PartOf=nfs-server.service' >/etc/systemd/system/nfsdcld.service.d/quorumd.conf
#   systemctl disable --now nfs-server nfsdcld
# For the locks of NFSv3, nfs_ip needs a name in the DNS or in /etc/hosts.
# Once, on one node: mkfs.ext4 -L nfs on the disk, and while it is mounted on /srv/nfs:
#   mkdir /srv/nfs/state /srv/nfs/data
groups:
  nfs:
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d12}}
      files: {type: "ocf:quorumd:filesystem", needs: disk, parameters: {device: LABEL=nfs, directory: /srv/nfs}}
      server:
        type: ocf:heartbeat:nfsserver
        needs: files
        parameters: {nfs_shared_infodir: /srv/nfs/state, nfs_ip: 10.0.0.12, nfs_server_scope: 10.0.0.12}
      export:
        type: ocf:heartbeat:exportfs
        needs: server
        parameters: {directory: /srv/nfs/data, clientspec: 10.0.0.0/24, options: "rw,sync", fsid: 12}
      # Last to come and first to go: a client that reaches a server without its export gets "stale file handle".
      address: {type: "ocf:quorumd:address", needs: export, parameters: {ip: 10.0.0.12}}
