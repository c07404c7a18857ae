# shellcheck shell=bash
# Checks "--ipam-driver weft" with Docker's ipvlan driver. Needs checks.sh, Docker on host 1, and
# the router's web server. Docker calls are slow under emulation, so there are only two.

check_ipvlan() {
  check "Docker creates an ipvlan network with Weft's IPAM driver" on 1 \
    docker network create -d ipvlan -o parent=eth0 --ipam-driver weft \
    --subnet 192.0.2.0/24 --ip-range 192.0.2.64/26 --gateway 192.0.2.254 lan || return
  check "an ipvlan container gets the pool's first address and reaches the LAN" prints 'inet 192\.0\.2\.65/24' \
    on 1 docker run --rm --network lan busybox sh -ec \
    'ip -o -4 address show eth0; timeout 30 wget -qO- http://192.0.2.254/busybox | cmp - /bin/busybox'
  check "the other host knows the pool" eventually prints pool-192-0-2-64-26 api 2 networks
}
