# SPDX-License-Identifier: Apache-2.0
# A print server: CUPS, with its printers and their waiting jobs on the shared disk. A job that a move interrupts is printed anew.
# Every node: apt install cups; systemctl mask --now cups.service cups.socket cups.path; mkdir /srv/print
# Once, on one node: mkfs.ext4 -L print on the disk, and while it is mounted on /srv/print:
#   cp -a /etc/cups /srv/print/etc
#   install -d -g lp -m 710 /srv/print/spool
#   install -d -g lp -m 770 /srv/print/cache
#   printf '%s\n' 'ServerRoot /srv/print/etc' 'RequestRoot /srv/print/spool' 'CacheDir /srv/print/cache' 'SyncOnClose Yes' \
#     >>/srv/print/etc/cups-files.conf
#   sed -i 's/^Listen localhost:631/Listen 10.0.0.14:631\nDirtyCleanInterval 0/; s|^<Location />|&\n  Allow @LOCAL|' /srv/print/etc/cupsd.conf
# Add printers with lpadmin where the group runs.
groups:
  print:
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d14}}
      files: {type: "ocf:quorumd:filesystem", needs: disk, parameters: {device: LABEL=print, directory: /srv/print}}
      address: {type: "ocf:quorumd:address", parameters: {ip: 10.0.0.14}}
      cups:
        command: /usr/sbin/cupsd -f -c /srv/print/etc/cupsd.conf -s /srv/print/etc/cups-files.conf
        needs: [files, address]
        check_tcp: 10.0.0.14:631
