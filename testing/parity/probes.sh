# shellcheck shell=bash
# The commands of the parity probes, which run on host 1 after world.sh.
#
# STACK is the subject's Compose project, INDEX the last digit of its published ports, and TIMEOUT
# the seconds after which a command counts as "no response". A PLACE is a service of compose.yaml,
# "stranger", "host" or "outside".

declare -A pid address address6
STOPPED="can't connect|Failed to connect|refused|[Uu]nreachable|too long|100% packet loss"

# Runs the place's own program, with its files.
inside() { # PLACE COMMAND...
  case $1 in
    host | outside) from "$1" busybox "${@:2}" ;;
    *) timeout "$TIMEOUT" nsenter -t "${pid[$1]}" --net --mount --uts --root --wd /bin/busybox "${@:2}" ;;
  esac
}

# Runs the host's program in the place's network namespace.
from() { # PLACE COMMAND...
  case $1 in
    host) timeout "$TIMEOUT" "${@:2}" ;;
    outside) timeout "$TIMEOUT" nsenter --net=/run/h254.net "${@:2}" ;;
    *) timeout "$TIMEOUT" nsenter -t "${pid[$1]}" --net "${@:2}" ;;
  esac
}

# Prints a client's output, or "no response" if the network stopped it. Other errors stay visible.
response() { # COMMAND...
  local output status=0
  output=$("$@" 2>&1) || status=$?
  if ((status == 124)) || { ((status)) && [[ $output =~ $STOPPED ]]; }; then
    output='no response'
  fi
  [[ -z $output ]] || echo "$output"
}

get() { response inside "$1" wget -qO- "http://$2"; } # PLACE TARGET

udp() { response from "$1" python3 -S "$PARITY/udp.py" "${@:2}"; } # PLACE HOST PORT MODE

pings() { # PLACE FLAG... TARGET
  response from "$1" ping -n -c1 -W60 "${@:2}" | sed -E '/^PING|^---|^rtt|packets|^$/d; s/: icmp_seq.*//'
}

lookup() { response from "$1" dig @127.0.0.11 +tries=1 +time=60 +noall +answer "${@:2}"; } # PLACE QUERY...

values() { awk '/^no response/ {print; next} {print $NF}' | sort; } # of lookup's records

# Prints the upstream server's log of a name. Queries may follow the response, so this waits.
upstream() { # NAME
  sleep "$TIMEOUT"
  grep -F "query[A] $1 from" "$WORK/queries" || true
}

# Looks up PREFIX.<unique>.test from "twin". Prints the response's code, flags and options, and then
# each query that upstream.py received.
exchange() { # PREFIX FLAG...
  lookup twin +comments +question +nocookie +noadflag "${@:2}" "$1.$UNIQUE.test" |
    sed -En "s/.*status: ([A-Z]+).*/\1/p; s/^;; (flags:[^;]*);.*/\1/p; s/^; (EDNS):.*flags:([^;]*);.*/\1\2/p
      s/^; ([A-Z][^:]*:)/\1/p; s/^;([^; ]*)\.$UNIQUE.*/\1/p; /^no response/p"
  sleep "$TIMEOUT"
  sed -n "s/\.$UNIQUE\.test / /Ip" "$WORK/twin-queries"
}

addresses() { from "$1" ip -o address show scope global | awk '$2 != "inner" {sub("/.*", "", $4); print $2, $4}'; }

next_hop() { from "$1" ip route show default | cut -d' ' -f3; } # PLACE

network_gateway() { docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' "${STACK}_default"; }

# Appends a rule to a container's own firewall, once.
own_rule() { # PLACE TABLE CHAIN RULE...
  local TIMEOUT=60
  from "$1" iptables -w -t "$2" -C "${@:3}" 2>/dev/null || from "$1" iptables -w -t "$2" -A "${@:3}"
}

# Prints the verdict, so that an address which varies does not become part of an observation.
same() { if [[ $1 == "$2" ]]; then echo same; else echo different; fi; }

inspect() { docker inspect -f "$2" "$STACK-$1-1"; } # SERVICE TEMPLATE

# Repeats a command until its output matches, and prints the last output.
settle() { # PATTERN COMMAND...
  local output end=$((SECONDS + 3 * TIMEOUT))
  until output=$("${@:2}" 2>&1); [[ $output =~ $1 ]] || ((SECONDS >= end)); do sleep 0.3; done
  echo "$output"
}

# Runs a server in a place until the probe ends.
daemon() { # PLACE COMMAND...
  nsenter -t "${pid[$1]}" --net "${@:2}" >/dev/null 2>&1 &
  # shellcheck disable=SC2064 # the job's ID is known now
  trap "kill -KILL $!" EXIT
}

# Adds the place "fresh", a container that the probe may change.
fresh() { # FLAG...
  docker run -d --name "$UNIQUE" --hostname fresh --stop-signal KILL -v "$WORK/www:/www:ro" \
    --network "${STACK}_default" "$@" busybox httpd -f -h /www >/dev/null
  trap 'docker rm -f "$UNIQUE" >/dev/null' EXIT
  refresh
}

refresh() { pid[fresh]=$(docker inspect -f '{{.State.Pid}}' "$UNIQUE"); }

# Adds the place "nested", behind a masquerading link with an MTU of 1500, as a nested dockerd builds it.
nest() { # PLACE
  daemon "$1" unshare --net sleep infinity
  pid[nested]=$!
  until [[ $(<"/proc/$!/comm") == sleep ]]; do sleep 0.1; done
  TIMEOUT=60 from "$1" sh -ec "ip link delete inner 2>/dev/null || true
    ip link add inner up type veth peer eth0 netns $!
    ip address add 192.168.77.1/24 dev inner
    echo 1 >/proc/sys/net/ipv4/ip_forward
    iptables -w -t nat -A POSTROUTING -s 192.168.77.0/24 -j MASQUERADE"
  TIMEOUT=60 from nested sh -ec 'ip address add 192.168.77.2/24 dev eth0
    ip link set eth0 up
    ip route add default via 192.168.77.1'
}

# Finds the containers, and writes the sed script that replaces whatever varies between subjects.
find_places() { # FILE
  local name process ip ip6 containers
  mapfile -t containers < <(docker ps -qf "label=com.docker.compose.project=$STACK")
  while read -r name process ip ip6; do
    name=${name#/} name=${name#"$STACK"-} name=${name%-1}
    pid[$name]=$process address[$name]=$ip address6[$name]=$ip6
  done < <(docker inspect stranger "${containers[@]}" -f '{{.Name}} {{.State.Pid}}
    {{- range $name, $_ := .NetworkSettings.Networks}}
    {{- if ne $name "vlan"}} {{.IPAddress}} {{.GlobalIPv6Address}}{{end}}{{end}}')
  local rules=('s/\[::ffff:([0-9.]+)]/\1/g') pool='\b172\.(1[6-9]|2[0-9]|3[01])'
  for name in "${!address[@]}"; do
    [[ -z ${address[$name]} ]] || rules+=("s/\\b${address[$name]//./\\.}\\b/<$name>/g")
    [[ -z ${address6[$name]} ]] || rules+=("s/\\b${address6[$name]}\\b/<$name, IPv6>/g")
  done
  for name in app dual flushed; do
    rules+=("s/\\b$(TIMEOUT=60 next_hop "$name")\\b/<a bridge>/g")
  done
  printf '%s\n' "${rules[@]}" "s/$pool\\.0\\.1\\b/<a bridge>/g" "s/$pool\\.[0-9]+\\.[0-9]+/<Docker pool>/g" \
    's/\b10\.(3[2-9]|4[0-7])\.[0-9]+\.[0-9]+/<Weft pool>/g' "s/\\b$STACK([-_])/STACK\\1/g" "s/\\b(81[0-9])$INDEX\\b/\\1x/g" >"$1"
}

# Runs every DIR/NAME.sh at once, so that their timeouts overlap, and writes DIR/NAME.txt.
run_probes() { # DIR
  local script status
  find_places "$1/normalize.sed"
  set +e
  for script in "$1"/*.sh; do
    [[ -e $script ]] || continue
    {
      # shellcheck disable=SC1090
      (set -eu; UNIQUE=probe$BASHPID; . "$script") 2>&1
      status=$? # not "||", which would disable "set -e"
      ((status == 0)) || echo "(exit $status)"
    } | sed -Ef "$1/normalize.sed" >"${script%.sh}.txt" &
  done
  wait
}
