<?xml version="1.0" encoding="UTF-8"?>
<!-- Quiet by default, one line an event, on standard error: standard output belongs to answers. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- A chaos run says itself what an operator of containers has to know. -->
  <logger name="org.testcontainers" level="ERROR"/>
  <!-- Raft warns of every timeout. The agent reports what matters: the loss of the quorum. -->
  <logger name="io.atomix" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
