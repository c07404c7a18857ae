# Prometheus alert rules for Weft. They expect the agents in a job named "weft".
groups:
  - name: weft
    rules:
      - alert: WeftAgentDown
        expr: up{job="weft"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape the agent on {{ $labels.instance }}"
          description: Run 'weft doctor' on that host.

      - alert: WeftHostUnreachable
        expr: count by (job) (weft_warning{code=~"hosts-unreachable|isolated"} > 0)
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "Hosts are partitioned or down: {{ $value }} agents miss a peer"
          description: Run 'weft status' to see which.

      - alert: WeftNoQuorum
        expr: weft_quorum == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no registry quorum"
          description: Networks, policies and address blocks cannot change there. Run 'weft voters'.

      - alert: WeftTunnelDown
        expr: weft_warning{code=~"tunnels-down|tunnels-connecting"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Traffic does not pass from {{ $labels.instance }} to a live peer"
          description: Run 'weft tunnels' there, and check the firewall.

      - alert: WeftPolicyUnenforced
        expr: weft_policy_unenforced > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "A network policy is not enforced on {{ $labels.instance }}"
          description: An endpoint may be open. Run 'weft status' there.

      - alert: WeftCertificateExpiring
        expr: weft_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: Run 'weft status' there for the remedy.

      - alert: WeftAddressesLow
        expr: min by (job, network, subnet) (weft_addresses_free / (weft_addresses_free + weft_addresses_used)) < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Network {{ $labels.network }} has {{ $value | humanizePercentage }} of its addresses left"
          description: Run 'weft ipam check'.

      - alert: WeftFrequentElections
        expr: max by (job) (changes(weft_raft_term[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The registry keeps changing its leader"
          description: Check the voters' network, disks and CPU.

      - alert: WeftSlowCommits
        expr: histogram_quantile(0.99, rate(weft_raft_commit_duration_seconds_bucket[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Registry commits take over 1 s on {{ $labels.instance }}"
          description: Check the voters' disks and the latency between them.

      - alert: WeftSlowFsync
        expr: histogram_quantile(0.99, rate(weft_raft_fsync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Raft fsyncs take over 250 ms on {{ $labels.instance }}"
          description: Move the data directory to a faster disk, or choose other voters.

      - alert: WeftDnsFailing
        expr: sum without (result) (rate(weft_dns_queries_total{result="servfail"}[5m])) / sum without (result) (rate(weft_dns_queries_total[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Over 10% of DNS queries fail on {{ $labels.instance }}"
          description: Check the host's upstream name servers.

      # Below 10 segments a second, a few lost packets would exceed the threshold.
      - alert: WeftContainerRetransmits
        expr: >-
          rate(weft_container_tcp_retransmitted_segments_total[5m]) / rate(weft_container_tcp_sent_segments_total[5m]) > 0.01
          and rate(weft_container_tcp_retransmitted_segments_total[5m]) + rate(weft_container_tcp_sent_segments_total[5m]) > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Container {{ $labels.name }} on {{ $labels.instance }} retransmits over 1% of its TCP segments"
          description: Run 'weft top' there, and compare the tunnels' loss with the container's.

      - alert: WeftWarning
        expr: weft_warning{code!~"hosts-unreachable|isolated|no-quorum|tunnels-down|tunnels-connecting|policy-unenforced|addresses-low|unencrypted"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.code }}"
          description: Run 'weft status' there for the cause and remedy.
