name: published
networks:
  default:
    driver_opts: {docker-interfaces: one}
