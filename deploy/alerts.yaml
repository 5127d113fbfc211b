# Alert rules for Prometheus; name this file under `rule_files`. They expect the scrape job `pointsman-watch`.
# `watch` checks twice and applies its silences before it raises an alert, so those rules do not wait.
groups:
  - name: pointsman-watch
    rules:
      - alert: PointsmanNetworkBroken
        expr: pointsman_alarm{silenced="false", kind=~"flow|vtep|vip|duplicate|arp|etcd|quorum|conntrack|component"} == 1
        labels:
          severity: critical
        annotations:
          summary: "Network failure: {{ $labels.key }}"
          description: "`pointsman watch status` shows what is wrong. `pointsman diagnose` searches for the cause."

      - alert: PointsmanDrift
        expr: pointsman_alarm{silenced="false", kind=~"address|route|rule|link|mtu|setting|neighbour|file"} == 1
        labels:
          severity: warning
        annotations:
          summary: "A host has drifted from its baseline: {{ $labels.key }}"
          description: "Revert the change, or make it the baseline with `pointsman watch accept`."

      - alert: PointsmanHostNotWatched
        expr: pointsman_alarm{silenced="false", kind=~"host|probe"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A host does not answer the watch, or cannot send probes: {{ $labels.key }}"
          description: "`pointsman watch status` says why."

      - alert: PointsmanWatchDown
        expr: up{job="pointsman-watch"} == 0 or absent(up{job="pointsman-watch"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "pointsman watch is down."
          description: "The watch does not answer; see its journal."

      # Service discovery forgets a deleted pod, so `up` does not show that it is gone.
      # The second line keeps the alert while the remaining shards miss a scrape.
      - alert: PointsmanShardMissing
        expr: |
          max by (fleet) (pointsman_shards) - count by (fleet) (group by (fleet, shard) (pointsman_shards)) > 0
          or max by (fleet) (last_over_time(pointsman_shards[2m])) unless on (fleet) pointsman_shards
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Shards of {{ $labels.fleet }} that are missing: {{ $value }}"
          description: "Their hosts are not watched. The metric `pointsman_shards` lists the shards that run."

      - alert: PointsmanFleetNotWatched
        expr: group by (fleet) (last_over_time(pointsman_shards[1d])) unless on (fleet) pointsman_shards
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No shard of {{ $labels.fleet }} is running."
          description: "If the fleet was retired or renamed, silence this alert. It ends after a day."

      - alert: PointsmanShardsDisagree
        expr: |
          max by (fleet) (pointsman_shards) != min by (fleet) (pointsman_shards)
          or max by (fleet) (sum without (scope) (pointsman_shard_hosts))
          != min by (fleet) (sum without (scope) (pointsman_shard_hosts))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The shards of {{ $labels.fleet }} disagree on the number of shards or hosts."
          description: "Some hosts may not be watched. Give all shards the same fleet file, and the same N in `--shard I/N`."

      # Shards are scraped at different times, so a failover briefly looks like this.
      - alert: PointsmanDuplicateAddress
        expr: count by (fleet, address) (group by (fleet, address, node) (pointsman_floating_address)) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The address {{ $labels.address }} is on {{ $value }} hosts."
          description: "The metric `pointsman_floating_address` lists them."

      - alert: PointsmanWatchStalled
        expr: time() - pointsman_last_round_timestamp_seconds > 3 * pointsman_round_interval_seconds + 60
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "pointsman watch is stuck."
          description: "Restart it; its alerts are kept."

      - alert: PointsmanWatchCannotTell
        expr: increase(pointsman_watch_failures_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The watch cannot deliver its events: {{ $labels.what }}"
          description: "Its disk or webhook is failing; see its journal."
