# SPDX-License-Identifier: Apache-2.0
# A folder that is shared by SMB, as //files.example.com/data: disk, file system, address, name, Samba.
# Every node: apt install samba bind9-dnsutils; systemctl disable --now smbd nmbd; mkdir /srv/files; the same Unix users with
# the same numbers; the key of the name server in /etc/quorumd/dns.key (quorumd-groups(7)).
# Once, on one node: mkfs.ext4 -L files on the disk, and while it is mounted on /srv/files:
#   mkdir -p /srv/files/samba/private /srv/files/data
#   chmod 700 /srv/files/samba/private
#   chown :users /srv/files/data && chmod 2775 /srv/files/data
#   printf '%s\n' '[global]' 'netbios name = FILES' 'interfaces = 10.0.0.11/24' 'bind interfaces only = yes' \
#     'private dir = /srv/files/samba/private' 'state directory = /srv/files/samba' \
#     'passdb backend = tdbsam:/srv/files/samba/private/passdb.tdb' \
#     '[data]' 'path = /srv/files/data' 'read only = no' >/srv/files/samba/smb.conf
# Passwords move with the disk: smbpasswd -c /srv/files/samba/smb.conf -a USER, where the group runs. Clients connect anew after a move.
groups:
  files:
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d11}}
      files: {type: "ocf:quorumd:filesystem", needs: disk, parameters: {device: LABEL=files, directory: /srv/files}}
      address: {type: "ocf:quorumd:address", parameters: {ip: 10.0.0.11}}
      share:
        command: /usr/sbin/smbd --foreground --no-process-group --configfile=/srv/files/samba/smb.conf
        needs: [files, address]
        check_tcp: 10.0.0.11:445
      name:
        type: ocf:quorumd:dns
        needs: address
        parameters:
          name: files.example.com
          ip: 10.0.0.11
          server: 10.0.0.53
          key_file: /etc/quorumd/dns.key
          keep: true       # the address is the same on every node
          required: false  # and so the share need not wait for the name server
