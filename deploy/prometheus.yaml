# Add this to the configuration of Prometheus. Outside Kubernetes, list the shards under `static_configs` instead.
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: pointsman-watch
    scrape_interval: 15s
    dns_sd_configs:
      - names: [_metrics._tcp.pointsman-watch.monitoring.svc.cluster.local]
