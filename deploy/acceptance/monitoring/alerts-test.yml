# Run by ../monitoring.sh. Each alert is quiet for 30 minutes, near its threshold, and then fires. Time starts in 1970.
rule_files:
  - ../../docs/monitoring/alerts.yml
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: up{cluster="a", job="countersign-coordinator"}
        values: 1+0x29 stale
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignNotScraped, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignNotScraped", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{job="countersign-coordinator"}', value: 1}

  - interval: 1m
    input_series:
      - series: up{cluster="a", job="countersign-coordinator", instance="a:1"}
        values: 1+0x29 0+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignTargetDown, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignTargetDown", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", job="countersign-coordinator", instance="a:1"}', value: 1}

  - interval: 1m
    input_series:
      - series: up{cluster="a", job="countersign-coordinator", instance="a:1"}
        values: 1+0x29 1+0x70
      - series: up{cluster="a", job="countersign-coordinator", instance="b:1"}
        values: 1+0x29 1+0x70
      - series: countersign_coordinator_serving{cluster="a", instance="a:1"}
        values: 1+0x29 0+0x70
      - series: countersign_coordinator_serving{cluster="a", instance="b:1"}
        values: 0+0x29 0+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignNoCoordinatorServing, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignNoCoordinatorServing", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_coordinator_halted{cluster="a", instance="a:1"}
        values: 0+0x29 1+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCoordinatorHalted, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCoordinatorHalted", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", instance="a:1"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_key_margin{cluster="a", key="main"}
        values: 0+0x29 -1+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignKeyCannotSign, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignKeyCannotSign", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", key="main"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_key_margin{cluster="a", key="main"}
        values: 1+0x29 0+0x70
      - series: countersign_key_margin{cluster="a", key="lost"}
        values: -1+0x29 -1+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignKeyWithoutMargin, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignKeyWithoutMargin", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", key="main"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_coordinator_margin{cluster="a"}
        values: 1+0x29 0+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCoordinatorsWithoutMargin, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCoordinatorsWithoutMargin", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_coordinator_margin{cluster="a"}
        values: 1+0x100
      - series: countersign_site_indispensable{cluster="a", site="fra"}
        values: 0+0x29 1+0x70
      - series: countersign_site_indispensable{cluster="single", site="fra"}
        values: 1+0x100
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignSiteIndispensable, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignSiteIndispensable", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", site="fra"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_key_resharing{cluster="a", key="main"}
        values: 0+0x29 1+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignResharingStuck, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignResharingStuck", alertstate="firing"})
        eval_time: 95m
        exp_samples:
          - {labels: '{cluster="a", key="main"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_card_not_after_seconds{cluster="a", agent="ada"}
        values: 5270400+0x29 5097600+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCardExpiring, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCardExpiring", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", agent="ada"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_certificate_not_after_seconds{cluster="a", party="amber"}
        values: 5270400+0x29 5097600+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCertificateExpiring, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCertificateExpiring", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", party="amber"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_card_not_after_seconds{cluster="a", agent="ada"}
        values: 691200+0x29 518400+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCardExpiryImminent, exp_alerts: []}
      - eval_time: 50m
        alertname: CountersignCardExpiryImminent
        exp_alerts:
          - exp_labels: {cluster: a, agent: ada, severity: critical}
            exp_annotations:
              summary: The card of ada expires in 5d 23h 10m 0s.
              description: Run "countersign ring renew --all".
              manual: administer/administration.md#renew-cards-and-certificates
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCardExpiryImminent", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", agent="ada"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_certificate_not_after_seconds{cluster="a", party="amber"}
        values: 691200+0x29 518400+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCertificateExpiryImminent, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCertificateExpiryImminent", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", party="amber"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_ca_not_after_seconds{cluster="a", key="ca"}
        values: 7862400+0x29 7689600+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCaExpiring, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCaExpiring", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", key="ca"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_token_not_after_seconds{cluster="a", requester="desk", token="monitor"}
        values: 691200+0x29 518400+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignTokenExpiring, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignTokenExpiring", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", requester="desk", token="monitor"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_crl_next_update_seconds{cluster="a", key="ca"}
        values: 691200+0x29 604800+0x70
      - series: countersign_crl_this_update_seconds{cluster="a", key="ca"}
        values: -1900800+0x29 -1987200+0x70
      - series: countersign_crl_next_update_seconds{cluster="a", key="over"}
        values: -1+0x29 -1+0x70
      - series: countersign_crl_this_update_seconds{cluster="a", key="over"}
        values: -2592000+0x29 -2592000+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCrlExpiring, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCrlExpiring", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", key="ca"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_crl_next_update_seconds{cluster="a", key="ca"}
        values: 2100+0x29 2100+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCrlExpired, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCrlExpired", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", key="ca"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_ca_database_up{cluster="a", instance="a:1"}
        values: 1+0x29 0+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCaDatabaseDown, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCaDatabaseDown", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", instance="a:1"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_source_silence_seconds{cluster="a", node="amber", source="pulse-1"}
        values: 29+0x29 31+0x70
      - series: countersign_source_silence_seconds{cluster="a", node="amber", source="pulse-2"}
        values: 1+0x29 1+0x70
      - series: countersign_device_disarm_after_seconds{cluster="a", node="amber"}
        values: 30+0x29 30+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignSourceSilent, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignSourceSilent", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", source="pulse-1"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_device_heartbeat_seconds{cluster="a", node="amber", role="device"}
        values: 20+0x29 25+0x70
      - series: countersign_device_disarm_after_seconds{cluster="a", node="amber"}
        values: 30+0x29 30+0x70
      - series: countersign_node_last_answer_seconds{cluster="a", node="amber", role="device"}
        values: 1+0x29 1+0x70
      - series: countersign_device_heartbeat_seconds{cluster="a", node="dead", role="device"}
        values: 900+0x29 900+0x70
      - series: countersign_device_disarm_after_seconds{cluster="a", node="dead"}
        values: 30+0x29 30+0x70
      - series: countersign_node_last_answer_seconds{cluster="a", node="dead", role="device"}
        values: 899+0x29 899+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignHeartbeatsMissing, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignHeartbeatsMissing", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", node="amber"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_device_heartbeat_seconds{cluster="a", node="amber", role="device"}
        values: 25+0x29 35+0x70
      - series: countersign_device_disarm_after_seconds{cluster="a", node="amber"}
        values: 30+0x29 30+0x70
      - series: countersign_device_erase_after_seconds{cluster="a", node="amber"}
        values: 259200+0x29 259200+0x70
      - series: countersign_device_heartbeat_seconds{cluster="a", node="keeps", role="device"}
        values: 900+0x29 900+0x70
      - series: countersign_device_disarm_after_seconds{cluster="a", node="keeps"}
        values: 30+0x29 30+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignErasurePending, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignErasurePending", alertstate="firing"})
        eval_time: 31m
        exp_samples:
          - {labels: '{cluster="a", node="amber"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_device_alarms_total{cluster="a", device="amber", event="missing-beats", severity="critical"}
        values: _x30 1+0x70
      - series: countersign_device_alarms_total{cluster="a", device="basalt", event="missing-beats", severity="critical"}
        values: 4+0x29 5+0x70
      - series: countersign_device_alarms_total{cluster="a", device="cobalt", event="locked-out", severity="warning"}
        values: _x30 1+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCriticalAlarm, exp_alerts: []}
      - {eval_time: 50m, alertname: CountersignCriticalAlarm, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCriticalAlarm", alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{cluster="a", device="amber", event="missing-beats"}', value: 1}
          - {labels: '{cluster="a", device="basalt", event="missing-beats"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_device_alarms_total{cluster="a", device="amber", event="locked-out", severity="warning"}
        values: _x30 1+0x70
      - series: countersign_device_alarms_total{cluster="a", device="basalt", event="locked-out", severity="warning"}
        values: 4+0x29 5+0x70
      - series: countersign_device_alarms_total{cluster="a", device="cobalt", event="missing-beats", severity="critical"}
        values: _x30 1+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignAlarm, exp_alerts: []}
      - {eval_time: 50m, alertname: CountersignAlarm, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignAlarm", alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{cluster="a", device="amber", event="locked-out"}', value: 1}
          - {labels: '{cluster="a", device="basalt", event="locked-out"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_culprits_total{cluster="a", device="amber", check="proof:c"}
        values: _x30 1+0x70
      - series: countersign_culprits_total{cluster="a", device="basalt", check="proof:c"}
        values: 1+0x29 2+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignWrongPartialSignature, exp_alerts: []}
      - {eval_time: 50m, alertname: CountersignWrongPartialSignature, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignWrongPartialSignature", alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{cluster="a", device="amber"}', value: 1}
          - {labels: '{cluster="a", device="basalt"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_device_locked_out{cluster="a", device="amber"}
        values: 0+0x29 1+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignSenderLockedOut, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignSenderLockedOut", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", device="amber"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_requests_waiting{cluster="a", queue="attempts"}
        values: 100+0x29 101+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignBacklog, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignBacklog", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", queue="attempts"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_requests_open{cluster="a"}
        values: 8000+0x29 8001+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignOpenRequestsNearLimit, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignOpenRequestsNearLimit", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_refusals_total{cluster="a", check="request:expired"}
        values: 0+4x29 120+10x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignManyRefusals, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignManyRefusals", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", check="request:expired"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_attempts_failed_total{cluster="a"}
        values: 0+2x29 60+4x70
      - series: countersign_attempts_total{cluster="a"}
        values: 0+10x29 300+10x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignAttemptsFailing, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignAttemptsFailing", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_service_state{cluster="a", instance="s:1", state="sealed"}
        values: 0+0x29 1+0x70
      - series: countersign_service_state{cluster="a", instance="s:1", state="running"}
        values: 1+0x29 0+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignServiceSealed, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignServiceSealed", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", instance="s:1"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_service_ready{cluster="a", instance="s:1"}
        values: 1+0x29 0+0x70
      - series: countersign_service_ready{cluster="a", instance="s:2"}
        values: 0+0x29 0+0x70
      - series: countersign_service_state{cluster="a", instance="s:2", state="sealed"}
        values: 1+0x29 1+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignServiceNotReady, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignServiceNotReady", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", instance="s:1"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_service_record{cluster="a", instance="s:1"}
        values: 4+0x29 4+0x70
      - series: countersign_ring_record{cluster="a", instance="a:1", ring="local"}
        values: 4+0x29 5+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignServiceBehind, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignServiceBehind", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", instance="s:1"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_service_calls_total{cluster="a", instance="s:1", op="sign", outcome="unavailable"}
        values: 1+0x29 1+1x70
      - series: countersign_service_calls_total{cluster="a", instance="s:1", op="sign", outcome="denied"}
        values: 0+9x29 270+9x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignServiceFailing, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignServiceFailing", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", instance="s:1", outcome="unavailable"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_publisher_crl_this_update_seconds{key="acme"}
        values: 0+0x100
      - series: countersign_publisher_crl_next_update_seconds{key="acme"}
        values: 3100+0x100
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignPublishedCrlStale, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignPublishedCrlStale", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{key="acme"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_acme_healthy{key="acme"}
        values: 1+0x29 0+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignCaServerFailing, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignCaServerFailing", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{key="acme"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_finding{cluster="a", cause="key-lost", state="lost", subject="main"}
        values: _x30 1+0x70
      - series: countersign_finding{cluster="a", cause="expiry", state="advice", subject="expiry"}
        values: 1+0x100
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignLost, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignLost", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", cause="key-lost", subject="main"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_finding{cluster="a", cause="lock-lost", state="needs-step", subject="main"}
        values: _x30 1+0x70
      - series: countersign_finding{cluster="a", cause="expiry", state="advice", subject="expiry"}
        values: 1+0x100
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignNeedsStep, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignNeedsStep", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", cause="lock-lost", subject="main"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_finding{cluster="a", cause="lock-problem", state="advice", subject="main"}
        values: _x30 1+0x70
      - series: countersign_finding{cluster="a", cause="expiry", state="advice", subject="expiry"}
        values: 1+0x100
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignAdvice, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignAdvice", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="a", cause="lock-problem", subject="main"}', value: 1}

  - interval: 1m
    input_series:
      - series: countersign_pause_timestamp_seconds{cluster="a", subject="key main", person="ada", reason="theft"}
        values: _x30 1800+0x70
    alert_rule_test:
      - {eval_time: 29m, alertname: CountersignPaused, exp_alerts: []}
    promql_expr_test:
      - expr: sum without (alertname, alertstate, severity) (ALERTS{alertname="CountersignPaused", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{cluster="a", subject="key main", person="ada", reason="theft"}', value: 1}
