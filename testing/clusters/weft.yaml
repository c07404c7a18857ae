# The only difference between a stack on a bridge and on Weft.
networks:
  default:
    driver: weft
    ipam: {driver: weft}
