# Stands in for a program's image: the container borrows this machine's /usr and JDK.
services:
  program:
    image: programs
    stop_signal: KILL
    environment:
      PATH: /program/usr/bin:/program/usr/sbin:/jdk/bin:/usr/bin:/bin
      CLASSPATH: /program/*
      JAVA_TOOL_OPTIONS: -Xmx384m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
    volumes:
      - /usr:/usr:ro
      - ${JDK}:/jdk:ro
      - ${CLUSTER_PROGRAMS}/${PROGRAM}:/program:ro
      - ./${PROGRAM}:/files:ro
