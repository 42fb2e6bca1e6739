# Prometheus alert rules for Countersign: see ../operate/monitoring.md. The annotation "manual" names a page of this manual.
groups:
  - name: countersign-findings
    rules:
      - alert: CountersignLost
        expr: max by (cluster, cause, subject) (countersign_finding{state="lost"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Lost for good: {{ $labels.subject }} ({{ $labels.cause }}).'
          description: '"countersign status" prints the cure.'
          manual: operate/operating.md#findings

      - alert: CountersignPaused
        expr: max by (cluster, subject, person, reason) (countersign_pause_timestamp_seconds)
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.person }} paused {{ $labels.subject }} at {{ $value | humanizeTimestamp }}: {{ $labels.reason }}'
          description: 'Once the danger is over, a quorum runs "countersign resume".'
          manual: operate/theft.md#pausing

      - alert: CountersignNeedsStep
        expr: max by (cluster, cause, subject) (countersign_finding{state="needs-step", cause!="paused"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Does not work: {{ $labels.subject }} ({{ $labels.cause }}).'
          description: '"countersign status" prints the cure.'
          manual: operate/operating.md#findings

      - alert: CountersignAdvice
        expr: max by (cluster, cause, subject) (countersign_finding{state=~"advice|unknown", cause!~".*expiry|resharing|database-backup|no-dual-control"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'At risk: {{ $labels.subject }} ({{ $labels.cause }}).'
          description: '"countersign status" prints the cure.'
          manual: operate/operating.md#findings

  - name: countersign-nodes
    rules:
      - alert: CountersignNotScraped
        expr: absent(up{job="countersign-coordinator"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus has no coordinator among its targets, so no other alert can fire.'
          description: 'Name the scrape job countersign-coordinator.'
          manual: operate/monitoring.md#set-up-prometheus

      - alert: CountersignTargetDown
        expr: up{job=~"countersign-.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} cannot be scraped.'
          description: 'Check that the node runs, that the token is valid, and that Prometheus has the current certificates.'
          manual: operate/monitoring.md#set-up-prometheus

      - alert: CountersignNoCoordinatorServing
        expr: |
          count by (cluster) (up{job="countersign-coordinator"})
          unless on (cluster) countersign_coordinator_serving == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'No coordinator is known to serve, so nothing is accepted or signed.'
          description: 'Run "countersign doctor". Check the coordinators and their database.'
          manual: setup/coordinators.md#failover

      - alert: CountersignCoordinatorHalted
        expr: countersign_coordinator_halted == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Coordinator {{ $labels.instance }} cannot write its audit log and accepts nothing.'
          description: 'Free or repair its disk. It resumes by itself.'
          manual: operate/recovery.md#a-disk-is-full-or-failing

  - name: countersign-margins
    rules:
      - alert: CountersignKeyCannotSign
        expr: min by (cluster, key) (countersign_key_margin) < 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Key {{ $labels.key }} cannot sign.'
          description: '"countersign status" names the devices and approvers that it lacks.'
          manual: operate/operating.md#margin

      - alert: CountersignKeyWithoutMargin
        expr: min by (cluster, key) (countersign_key_margin) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'One more lost device and key {{ $labels.key }} cannot sign.'
          description: '"countersign status" prints the cure.'
          manual: operate/operating.md#margin

      - alert: CountersignCoordinatorsWithoutMargin
        expr: min by (cluster) (countersign_coordinator_margin) <= 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'One more lost coordinator can stop the ring.'
          description: '"countersign status" prints the cure.'
          manual: operate/operating.md#the-loss-of-a-site

      # Only for replicating coordinators: a ring with one coordinator always needs that one's site.
      - alert: CountersignSiteIndispensable
        expr: |
          max by (cluster, site) (countersign_site_indispensable) == 1
          and on (cluster) countersign_coordinator_margin
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The ring would not survive the loss of site {{ $labels.site }}.'
          description: '"countersign status" says why.'
          manual: operate/operating.md#the-loss-of-a-site

      - alert: CountersignResharingStuck
        expr: max by (cluster, key) (countersign_key_resharing) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'The resharing of key {{ $labels.key }} has been pending for an hour.'
          description: '"countersign status" says what it waits for.'
          manual: administer/devices.md#what-happens

  - name: countersign-expiries
    rules:
      - alert: CountersignCardExpiring
        expr: min by (cluster, agent) (countersign_card_not_after_seconds) - time() < 60 * 86400 >= 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The card of {{ $labels.agent }} {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | humanizeDuration }}{{ end }}.'
          description: 'Run "countersign ring renew --all".'
          manual: administer/administration.md#renew-cards-and-certificates

      - alert: CountersignCertificateExpiring
        expr: min by (cluster, party) (countersign_certificate_not_after_seconds) - time() < 60 * 86400 >= 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The TLS certificate of {{ $labels.party }} {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | humanizeDuration }}{{ end }}.'
          description: 'Run "countersign ring renew --all". Then give Prometheus the new certificates.'
          manual: administer/administration.md#renew-cards-and-certificates

      - alert: CountersignCardExpiryImminent
        expr: min by (cluster, agent) (countersign_card_not_after_seconds) - time() < 7 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'The card of {{ $labels.agent }} {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | humanizeDuration }}{{ end }}.'
          description: 'Run "countersign ring renew --all".'
          manual: administer/administration.md#renew-cards-and-certificates

      - alert: CountersignCertificateExpiryImminent
        expr: min by (cluster, party) (countersign_certificate_not_after_seconds) - time() < 7 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'The TLS certificate of {{ $labels.party }} {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | humanizeDuration }}{{ end }}.'
          description: 'Run "countersign ring renew --all". Then give Prometheus the new certificates.'
          manual: administer/administration.md#renew-cards-and-certificates

      - alert: CountersignCaExpiring
        expr: min by (cluster, key) (countersign_ca_not_after_seconds) - time() < 90 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The certificate chain of key {{ $labels.key }} {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | humanizeDuration }}{{ end }}.'
          description: '"countersign status" prints the steps. Unless its parent is outside the ring, that is "countersign ca init --renew --key {{ $labels.key }} -o FILE".'
          manual: sign/ca.md#subordinates

      - alert: CountersignTokenExpiring
        expr: min by (cluster, requester, token) (countersign_token_not_after_seconds) - time() < 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Access token {{ $labels.token }} of {{ $labels.requester }} {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | humanizeDuration }}{{ end }}.'
          description: 'Run "countersign member token create" with a new name, and then "countersign member token end" for this one.'
          manual: reference/api.md#access-tokens

      - alert: CountersignCrlExpiring
        # The last quarter of its lifetime.
        expr: |
          min by (cluster, key) (
            0 < countersign_crl_next_update_seconds - time()
              < (countersign_crl_next_update_seconds - countersign_crl_this_update_seconds) / 4
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The CRL of key {{ $labels.key }} expires in {{ $value | humanizeDuration }}.'
          description: 'Run "countersign ca crl --key {{ $labels.key }}", and publish the result.'
          manual: sign/ca.md#revoking

      - alert: CountersignCrlExpired
        expr: min by (cluster, key) (countersign_crl_next_update_seconds) - time() <= 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The CRL of key {{ $labels.key }} has expired, so verifiers reject its certificates.'
          description: 'Run "countersign ca crl --key {{ $labels.key }}", and publish the result.'
          manual: sign/ca.md#revoking

      - alert: CountersignPublishedCrlStale
        # It is replaced at half of its lifetime.
        expr: |
          countersign_publisher_crl_next_update_seconds - time()
            < (countersign_publisher_crl_next_update_seconds - countersign_publisher_crl_this_update_seconds) * 0.4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The published CRL of key {{ $labels.key }} was not replaced in time.'
          description: 'The output of "countersign serve ca" says why.'
          manual: sign/acme.md#monitoring

      - alert: CountersignCaServerFailing
        expr: countersign_acme_healthy == 0 or countersign_publisher_healthy == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} cannot issue or publish for key {{ $labels.key }}.'
          description: '"countersign status" prints the cure. If it finds nothing, read the output of the server.'
          manual: sign/acme.md#monitoring

      - alert: CountersignCaDatabaseDown
        expr: countersign_ca_database_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The CA database cannot be read, so the ends of chains and CRLs are unknown.'
          description: 'Repair its disk or PostgreSQL. The output of the coordinator names the cause.'
          manual: operate/backups.md#back-up-the-ca-database

  - name: countersign-heartbeats
    rules:
      - alert: CountersignSourceSilent
        expr: |
          count by (cluster, source) (
            countersign_source_silence_seconds > on (cluster, instance, node) group_left countersign_device_disarm_after_seconds
          )
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'Heartbeat source {{ $labels.source }} is not heard by {{ $value }} of its devices.'
          description: 'Start it, or check its network and its clock, before further sources fail.'
          manual: reference/codes.md#codes-of-heartbeats-and-satellites

      - alert: CountersignHeartbeatsMissing
        # The silence of a device that does not answer is only an estimate.
        expr: |
          max by (cluster, node) (
            countersign_device_heartbeat_seconds > on (cluster, instance, node) countersign_device_disarm_after_seconds * 0.75
            and on (cluster, instance, node) countersign_node_last_answer_seconds < 5
          )
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Device {{ $labels.node }} has heard too few heartbeat sources for {{ $value | humanizeDuration }}.'
          description: 'Check that the sources run, that their datagrams arrive, and that the clocks agree.'
          manual: reference/codes.md#codes-of-heartbeats-and-satellites

      - alert: CountersignErasurePending
        # Also for a device that does not answer, since it may be running behind a broken link.
        expr: |
          min by (cluster, node) (
            countersign_device_erase_after_seconds
            and on (cluster, instance, node) (countersign_device_heartbeat_seconds > on (cluster, instance, node) countersign_device_disarm_after_seconds)
          )
        labels: {severity: critical}
        annotations:
          summary: 'If device {{ $labels.node }} is running, it erases its shares after {{ $value | humanizeDuration }} of silence in all.'
          description: 'Restore its heartbeat sources now, or stop the device: one that does not run erases nothing.'
          manual: setup/heartbeats.md#erasing

  - name: countersign-alarms
    rules:
      - alert: CountersignCriticalAlarm
        # A counter first appears with the value 1, which increase() alone would miss.
        expr: |
          max by (cluster, device, event) (
            increase(countersign_device_alarms_total{severity="critical"}[15m]) > 0
            or (countersign_device_alarms_total{severity="critical"} unless countersign_device_alarms_total{severity="critical"} offset 15m)
          )
        labels: {severity: critical}
        annotations:
          summary: 'Device {{ $labels.device }} raised the alarm {{ $labels.event }}.'
          description: 'Read the entries of kind "threat" in its audit log.'
          manual: setup/heartbeats.md#threats-and-alarms

      - alert: CountersignAlarm
        expr: |
          max by (cluster, device, event) (
            increase(countersign_device_alarms_total{severity!="critical"}[15m]) > 0
            or (countersign_device_alarms_total{severity!="critical"} unless countersign_device_alarms_total{severity!="critical"} offset 15m)
          )
        labels: {severity: warning}
        annotations:
          summary: 'Device {{ $labels.device }} raised the alarm {{ $labels.event }}.'
          description: 'Read the entries of kind "threat" in its audit log.'
          manual: setup/heartbeats.md#threats-and-alarms

      - alert: CountersignWrongPartialSignature
        expr: |
          max by (cluster, device) (
            increase(countersign_culprits_total[15m]) > 0
            or (countersign_culprits_total unless countersign_culprits_total offset 15m)
          )
        labels: {severity: critical}
        annotations:
          summary: 'Device {{ $labels.device }} gave a wrong value. It is faulty or compromised.'
          description: 'Run "countersign ring rehearse", keep its audit log, and consider replacing it.'
          manual: operate/theft.md#what-was-stolen

      - alert: CountersignSenderLockedOut
        expr: max by (cluster, device) (countersign_device_locked_out) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Device {{ $labels.device }} has locked out a sender.'
          description: '"countersign status" names the sender, and the audit log of the device says why.'
          manual: setup/heartbeats.md#threats-and-alarms

  - name: countersign-requests
    rules:
      - alert: CountersignBacklog
        expr: max by (cluster, queue) (countersign_requests_waiting) > 100
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} requests wait in the queue {{ $labels.queue }}.'
          description: 'Look for slow or missing devices and agents, or for a requester who sends too much.'
          manual: operate/operating.md#capacity

      - alert: CountersignOpenRequestsNearLimit
        expr: max by (cluster) (countersign_requests_open) > 8000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} requests are open, of at most 10,000.'
          description: 'Have them approved or cancelled.'
          manual: operate/operating.md#capacity

      - alert: CountersignManyRefusals
        expr: sum by (cluster, check) (increase(countersign_refusals_total[10m])) > 50
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Over 50 calls in ten minutes failed the check {{ $labels.check }}.'
          description: 'The audit log of the coordinator names the callers.'
          manual: reference/codes.md#check-codes

      - alert: CountersignAttemptsFailing
        expr: |
          sum by (cluster) (increase(countersign_attempts_failed_total[10m]))
            > 5 + sum by (cluster) (increase(countersign_attempts_total[10m])) / 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Over a quarter of the attempts to sign fail.'
          description: 'Run "countersign doctor". The audit log of the coordinator has the cause of each failure.'
          manual: reference/codes.md#check-codes

  - name: countersign-service
    rules:
      - alert: CountersignServiceSealed
        expr: max by (cluster, instance) (countersign_service_state{state=~"sealed|unsealing"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'Crypto service {{ $labels.instance }} is sealed and serves no application.'
          description: 'Find out why with "countersign service status", then run "service unseal".'
          manual: service/service.md#seal-and-unseal

      - alert: CountersignServiceNotReady
        expr: |
          countersign_service_ready == 0
          unless on (cluster, instance) countersign_service_state{state=~"sealed|unsealing"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Crypto service {{ $labels.instance }} is unsealed, but serves no application.'
          description: '"countersign service status" gives the reason.'
          manual: service/service.md#monitor-it

      - alert: CountersignServiceBehind
        expr: countersign_service_record < on (cluster) group_left max by (cluster) (countersign_ring_record)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Crypto service {{ $labels.instance }} lacks the latest record, so it may serve under an old policy.'
          description: 'Check that it reaches a coordinator.'
          manual: service/service.md#changes-of-policy

      - alert: CountersignServiceFailing
        expr: |
          sum by (cluster, instance, outcome) (
            increase(countersign_service_calls_total{outcome=~"busy|unavailable|audit-unavailable|audit-quota|no-space"}[10m])
          ) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Crypto service {{ $labels.instance }} answers calls with {{ $labels.outcome }}.'
          description: 'Check its load, its store, its engines and its disk.'
          manual: service/service.md#call-it-with-curl
