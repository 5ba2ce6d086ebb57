# SPDX-License-Identifier: Apache-2.0
# A web server behind an address of its own, on a node that reaches the router.
# Every node: apt install nginx; systemctl disable --now nginx; the same pages.
groups:
  web:
    resources:
      address:
        type: ocf:quorumd:address
        parameters: {ip: 10.0.0.16}
        check_ping: 10.0.0.1
        start_timeout: 15s
        on_failure: {check_ping: move}
      nginx:
        command: [/usr/sbin/nginx, -g, "daemon off;"]
        stop_signal: QUIT
        needs: address
        check_http: http://10.0.0.16/
