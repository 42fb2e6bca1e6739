# An example Prometheus configuration for one ring: see ../operate/monitoring.md. Paths are relative to this file.
# The alerts and the dashboard rely on the two job names, and tell rings apart by the label "cluster".
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: countersign-coordinator
    scheme: https
    metrics_path: /v1/metrics
    authorization:
      credentials_file: monitor.token # countersign member token create monitor --days 365
    tls_config:
      ca_file: coordinators.pem # countersign member token certificates
    static_configs:
      # Every coordinator, with the host and port that client.conf has for it.
      - targets: ['coordinator.example:8443']
        labels: {cluster: local}

  # Delete this job if the ring has no crypto service.
  - job_name: countersign-service
    scheme: https
    metrics_path: /v1/metrics
    tls_config:
      ca_file: services.pem # service/tls.pem of each service, or the CA that issued their certificates
    static_configs:
      - targets: ['service.example:8443']
        labels: {cluster: local}

  # Delete these jobs if you run neither 'serve acme' nor 'serve ca'.
  - job_name: countersign-acme
    scheme: https
    static_configs:
      - targets: ['acme.example:443']
        labels: {cluster: local}
  - job_name: countersign-publisher
    static_configs:
      - targets: ['pki.example:80']
        labels: {cluster: local}
