name: published
services:
  alertmanager1: {ports: ["9093:9093"]}
  alertmanager2: {ports: ["9093:9093"]}
networks:
  default:
    driver_opts: {docker-interfaces: one}
