# shellcheck shell=bash
# Checks shared by the stock-host tests. HOST is a number of testing/docker/hosts, or "vm" for the
# guest itself. The caller sets hosts_dir and cni_plugin. Timeouts run on the guest's instruction
# clock, so load outside the guest does not use them up.

hosts_script=$(realpath "${BASH_SOURCE[0]%/*}/../docker/hosts")
passed=0
failed=0

hosts() { "$hosts_script" "${hosts_dir:?}" "$@" 3>&-; }

on() { # HOST COMMAND...
  if [[ $1 == vm ]]; then "${@:2}"; else hosts run "$@"; fi
}

check() { # DESCRIPTION COMMAND...: a failure is counted, and the test continues
  local output
  if output=$("${@:2}" 2>&1); then
    passed=$((passed + 1))
    echo "ok: $1"
  else
    failed=$((failed + 1))
    printf 'FAILED: %s\n%s\n' "$1" "$output"
    return 1
  fi
}

# Shows a checked command's output as it comes, even if it passes.
exec 3>&1
shown() { "$@" >&3 2>&1; }

require() { check "$@" || finish; }

finish() {
  if ((failed > 0)); then
    tail -n 40 "$hosts_dir"/logs/*
    [[ ! -d /run/systemd/system ]] || journalctl -b -n 80 -o cat --no-pager -u weft -u docker
  fi
  echo "checks: $passed ok, $failed failed"
  exit $((failed > 0))
}

eventually() { # COMMAND...
  local output deadline=$((SECONDS + 40))
  until output=$("$@" 2>&1); do
    ((SECONDS < deadline)) || { echo "$output" && return 1; }
    sleep 1
  done
}

prints() { # REGEX COMMAND...
  local output
  output=$("${@:2}") && [[ $output =~ $1 ]] && return
  echo "expected /$1/ from '${*:2}', got: $output"
  return 1
}

# Under emulation, curl is about 30 times cheaper than the CLI.
api() { # HOST PATH [CURL_OPTION...]
  on "$1" curl -sS -m 60 --fail-with-body --unix-socket /run/weft/weft.sock "${@:3}" "http://localhost/v1/$2"
}

uses_driver() { prints "\"driver\": ?\"$2\"" api "$1" status; } # HOST DRIVER

is_healthy() { prints '"health": ?"ok"' api "$1" status; }

cni() { # HOST VERB NAME APP_LABEL
  on "$1" env "CNI_COMMAND=$2" "CNI_CONTAINERID=$3" "CNI_NETNS=/run/netns/$3" CNI_IFNAME=eth0 "${cni_plugin:?}" <<JSON
{"cniVersion": "1.0.0", "name": "weft", "type": "weft", "args": {"cni": {"labels": [{"key": "app", "value": "$4"}]}}}
JSON
}

# Pods and containers serve /bin over HTTP.
start_pod() { # HOST NAME APP_LABEL
  on "$1" sh -ec "ip netns add $2; ip -n $2 link set lo up; mkdir -p /etc/netns/$2
    echo nameserver 127.0.0.11 >/etc/netns/$2/resolv.conf; ip netns exec $2 busybox httpd -h /bin" &&
    eventually cni "$1" ADD "$2" "$3"
}

start_container() { # HOST NAME APP_LABEL [DOCKER_OPTION...]
  eventually on "$1" docker network inspect weft &&
    on "$1" docker run -d --name "$2" --label "app=$3" --network weft --stop-signal KILL "${@:4}" \
      busybox httpd -f -h /bin
}

# The router serves DNS and HTTP for two outside sites.
start_sites() {
  on 254 sh -ec 'ip route add local 198.51.100.0/24 dev lo; busybox httpd -h /bin
    dnsmasq -C /dev/null --user=root --no-resolv --no-hosts --local=/#/ \
      --host-record=allowed.example.com,198.51.100.1 --host-record=other.example.com,198.51.100.2' &&
    on 1 sh -c 'echo nameserver 192.0.2.254 >/etc/resolv.conf'
}

pod() { on "$1" ip netns exec "${@:2}"; } # HOST NAME COMMAND...

container() { on "$1" docker exec "${@:2}"; } # HOST NAME COMMAND...

# The file is large enough to need full-size packets.
fetches() { # SERVER CLIENT...: the client is a command prefix, such as "pod 2 db"
  eventually "${@:2}" busybox sh -c "timeout 10 wget -O- http://$1/busybox | cmp - /bin/busybox"
}

# The gateway's rules need xt_connmark, conntrack marks and MSS clamping.
follows_no_nat_rule() { # HOST POD
  on "$1" iptables -t nat -A POSTROUTING -d 203.0.113.0/24 -j ACCEPT &&
    eventually prints 'weft-routed-nat.*ACCEPT.*weft-routed-nat' on "$1" iptables -t nat -S POSTROUTING &&
    fetches 198.51.100.1 pod "$1" "$2"
}

# The name must resolve and the connection must time out: any other failure is no denial.
is_denied() { # SERVER CLIENT...
  eventually prints 'Connecting to.*status 143' \
    "${@:2}" busybox sh -c "timeout 3 wget --spider http://$1/busybox 2>&1; echo status \$?"
}

is_rejected() { # SERVER CLIENT...
  eventually prints 'Connection refused' \
    "${@:2}" busybox sh -c "timeout 10 wget --spider http://$1/busybox 2>&1; true"
}

# A service lets container "web" have two connections to pod "db", and a third once one has closed.
limits_connections() {
  local pid
  pid=$(on 1 docker inspect -f '{{.State.Pid}}' web) &&
    api 1 services --json '{"name": "capped", "network": "weft", "ip": "10.60.255.200",
      "balancer": {"selector": {"app": "db"}, "ports": ["80"], "maxConnections": 2}}' || return
  # shellcheck disable=SC2016 # for the inner shell
  eventually on 1 nsenter -n -t "$pid" timeout 20 bash -c 'service=/dev/tcp/10.60.255.200/80
    exec 4<>$service 5<>$service || exit
    [[ $(: 2>&1 6<>$service) == *refused* ]] || { echo "the third connection was not refused" && exit 1; }
    exec 4>&-
    until : 6<>$service; do sleep 0.2; done' &&
    api 1 services/capped -X DELETE
}

# A transfer between container "web" and pod "db" must make progress, and stay within 10 % of the limit.
is_limited() { # KBITS PORT [IPERF_OPTION]
  local pid address
  pid=$(on 1 docker inspect -f '{{.State.Pid}}' web) &&
    address=$(pod 2 db ip -4 -o address show eth0 | grep -oP 'inet \K[\d.]+') &&
    pod 2 db iperf3 -sD1 -p "$2" && eventually prints ":$2" pod 2 db ss -ltn || return
  on 1 nsenter -n -t "$pid" timeout 60 iperf3 -c "$address" -p "$2" -t 2 -f k "${@:3}" |
    awk -v limit="$1" '{ print } /receiver/ { rate = $(NF - 2) } END { exit !(rate > 0 && rate < 1.1 * limit) }'
}
