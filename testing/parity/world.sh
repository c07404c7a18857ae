# shellcheck shell=bash
# What surrounds the containers of the parity suite, on hosts of testing/docker/hosts.
# WORK is a directory that all hosts see.
#
#   203.0.113.0/24   web sites on the router; 203.0.113.11 ignores "fragmentation needed"
#   192.0.2.254      the upstream DNS server, which resolves *.example.test and logs to $WORK/queries
#   203.0.113.53-54  the DNS servers of the service "twin", which log to $WORK/twin-queries
#   host 1           web servers on ports 8091, 8099 and 5432 (only for Docker's address pool), UDP on 5151
#   10.0.3.2         a web server behind host 1's lxcbr0, as in LXC or Incus
#   stranger         a container on another Docker bridge of host 1

PARITY=$(dirname "${BASH_SOURCE[0]}")

background() { setsid --fork "$@" </dev/null >/dev/null 2>&1; }

outside() { nsenter --net=/run/h254.net "$@"; }

host2() { nsenter --net=/run/h2.net "$@"; }

host_software() { "$PARITY/../host-software/service" "$@"; }

# Moves a rule to the top of its chain, above those that Docker has inserted since.
rule() { # TABLE CHAIN RULE...
  iptables -w -t "$1" -D "${@:2}" 2>/dev/null || true
  iptables -w -t "$1" -I "${@:2}"
}

prepare_router() {
  mkdir -p "$WORK/www/cgi-bin"
  # shellcheck disable=SC2016 # the CGI script expands it
  printf '#!/bin/sh\necho\necho "$(hostname) saw $REMOTE_ADDR"\n' >"$WORK/www/cgi-bin/index.cgi"
  # shellcheck disable=SC2016
  printf '#!/bin/sh\nsize=$(head -c 500000 | wc -c)\necho\necho $size\n' >"$WORK/www/cgi-bin/upload"
  chmod +x "$WORK"/www/cgi-bin/*
  head -c 500000 /dev/zero >"$WORK/www/big"
  hostname outside
  ip route add local 203.0.113.0/24 dev lo
  iptables -A INPUT -d 203.0.113.11 -p icmp --icmp-type fragmentation-needed -j DROP
  ethtool -K port1 tso off gso off >/dev/null # packets keep their size, as on a real link
  busybox httpd -h "$WORK/www"
  background python3 "$PARITY/udp.py" serve
  background python3 "$PARITY/upstream.py" "$WORK/twin-queries" 203.0.113.53 203.0.113.54
  dnsmasq -C /dev/null --no-resolv --no-hosts --pid-file= --user=root --local=/#/ \
    --bind-interfaces --listen-address=192.0.2.254 \
    --address=/example.test/203.0.113.9 --log-queries --log-facility="$WORK/queries"
}

prepare_host() {
  echo 'nameserver 192.0.2.254' >/etc/resolv.conf
  printf 'A:172.16.0.0/12\nD:*\n' >/run/allow-list.conf
  busybox httpd -h "$WORK/www" -p 0.0.0.0:5432 -c /run/allow-list.conf
  busybox httpd -h "$WORK/www" -p 8091
  busybox httpd -h "$WORK/www" -p 8099
  background python3 "$PARITY/udp.py" serve

  ip netns add lxc
  ip link add lxcbr0 up type bridge
  ip address add 10.0.3.1/24 dev lxcbr0
  ip link add lxc0 up master lxcbr0 type veth peer eth0 netns lxc
  ip -n lxc address add 10.0.3.2/24 dev eth0
  ip -n lxc link set eth0 up
  ip -n lxc route add default via 10.0.3.1
  nsenter --net=/run/netns/lxc unshare --uts sh -c "hostname lxc; busybox httpd -h $WORK/www"
}

prepare_engine() {
  iptables -w -A FORWARD -i lxcbr0 -j ACCEPT
  iptables -w -A FORWARD -o lxcbr0 -j ACCEPT
  docker network create -d macvlan -o parent=eth0 --subnet 192.0.2.0/24 --ip-range 192.0.2.64/28 \
    --gateway 192.0.2.254 vlan
  docker network create other
  docker run -d --name stranger --hostname stranger --network other -v "$WORK/www:/www:ro" busybox httpd -f -h /www
}

compose() { docker compose -p "$STACK" -f "$PARITY/compose.yaml" "$@"; }
