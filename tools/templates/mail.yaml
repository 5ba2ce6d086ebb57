# SPDX-License-Identifier: Apache-2.0
# Mail: Postfix takes it, Dovecot serves it. The queue and the mailboxes are on the shared disk; the rest of their configuration,
# such as domains and certificates, is the same in /etc of every node.
# Every node: apt install postfix dovecot-imapd; systemctl disable --now postfix dovecot; mkdir /srv/mail; the same Unix users with
# the same numbers, postfix and the group postdrop too; and
#   postconf -e queue_directory=/srv/mail/queue mail_spool_directory=/srv/mail/boxes/ inet_interfaces=10.0.0.13
#   postconf -F '*/*/chroot = n'
#   printf '%s\n' 'listen = 10.0.0.13' 'mail_location = maildir:/srv/mail/boxes/%u' >/etc/dovecot/local.conf
# Once, on one node: mkfs.ext4 -L mail on the disk, and while it is mounted on /srv/mail:
#   install -d -m 755 /srv/mail/queue
#   install -d -m 1777 /srv/mail/boxes
# A node that does not run the group has no queue, and so sends no mail of its own.
groups:
  mail:
    resources:
      disk: {type: "ocf:quorumd:disk", parameters: {device: /dev/disk/by-id/wwn-0x6001405a1b2c3d13}}
      files: {type: "ocf:quorumd:filesystem", needs: disk, parameters: {device: LABEL=mail, directory: /srv/mail}}
      address: {type: "ocf:quorumd:address", parameters: {ip: 10.0.0.13}}
      smtp: {command: /usr/sbin/postfix start-fg, needs: [files, address], check_tcp: "10.0.0.13:25"}
      imap: {command: /usr/sbin/dovecot -F, needs: [files, address], check_tcp: "10.0.0.13:143"}
