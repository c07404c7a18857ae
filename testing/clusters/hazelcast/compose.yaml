services:
  hazelcast1: &member
    extends: {file: ../base.yaml, service: program}
    # An overloaded member can miss the discovery's two seconds; by default it retries after five minutes.
    command: >-
      java -Dhazelcast.phone.home.enabled=false
      -Dhazelcast.merge.first.run.delay.seconds=10 -Dhazelcast.merge.next.run.delay.seconds=10
      com.hazelcast.core.server.HazelcastMemberStarter
    ports: ["5701:5701"]
    environment:
      # Auto-detection would query the cloud providers' metadata services.
      HZ_NETWORK_JOIN_AUTODETECTION_ENABLED: "false"
      HZ_NETWORK_JOIN_MULTICAST_ENABLED: "true"
      HZ_NETWORK_RESTAPI_ENABLED: "true"
      HZ_NETWORK_RESTAPI_ENDPOINTGROUPS_DATA_ENABLED: "true"
  hazelcast2: *member
