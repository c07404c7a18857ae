# Host 2's part of compose.yaml. From that file, Compose 2.26 would create every network.
services:
  twin: {image: busybox, stop_signal: SIGKILL, networks: [wide]}
networks:
  wide: {driver: "${DRIVER}", ipam: {driver: "${IPAM}"}}
