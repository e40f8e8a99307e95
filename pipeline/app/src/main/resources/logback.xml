<configuration>
  <!-- Standard error, so that results on standard output stay clean. Level: -Dtidemark.log.level. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %msg %kvp{NONE}%n%nopex</pattern>
    </encoder>
  </appender>
  <logger name="tidemark" level="${tidemark.log.level:-INFO}"/>
  <!-- Who waited for a connection that ended with the process is not there to be told. -->
  <logger name="io.netty.util.concurrent.DefaultPromise.rejectedExecution" level="OFF"/>
  <!-- Azure's SDK logs each error before it passes it on, also that an object is absent. -->
  <logger name="com.azure" level="OFF"/>
  <!-- MINA SSHD logs each lost connection, which the store reports itself. -->
  <logger name="org.apache.sshd" level="OFF"/>
  <!-- On a host without a network card, Netty warns that it takes random bytes for the names of its channels. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
