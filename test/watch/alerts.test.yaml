rule_files: [../../deploy/alerts.yaml]
evaluation_interval: 30s
tests:
  - name: alarms ring by their kind, and silenced ones do not
    interval: 30s
    input_series:
      - { series: 'up{job="pointsman-watch"}', values: 1x10 }
      - { series: 'pointsman_alarm{key="vip:10.0.0.9",kind="vip",silenced="false"}', values: 1x10 }
      - { series: 'pointsman_alarm{key="mtu:a",kind="mtu",silenced="false"}', values: 1x10 }
      - { series: 'pointsman_alarm{key="host:b",kind="host",silenced="false"}', values: 1x10 }
      - { series: 'pointsman_alarm{key="etcd:c",kind="etcd",silenced="true"}', values: 1x10 }
    promql_expr_test:
      - expr: count by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="PointsmanNetworkBroken",key="vip:10.0.0.9"}', value: 1 }
          - { labels: '{alertname="PointsmanDrift",key="mtu:a"}', value: 1 }
          - { labels: '{alertname="PointsmanHostNotWatched",key="host:b"}', value: 1 }
  - name: a watch that is gone, stands still or cannot write rings
    interval: 30s
    input_series:
      - { series: pointsman_last_round_timestamp_seconds, values: 0x40 }
      - { series: pointsman_round_interval_seconds, values: 5x40 }
      - { series: 'pointsman_watch_failures_total{what="disk"}', values: 0+6x40 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="PointsmanWatchDown"}', value: 1 }
          - { labels: '{alertname="PointsmanWatchStalled"}', value: 1 }
          - { labels: '{alertname="PointsmanWatchCannotTell"}', value: 1 }
  - name: a watch that works does not
    interval: 30s
    input_series:
      - { series: 'up{job="pointsman-watch"}', values: 1x40 }
      - { series: pointsman_last_round_timestamp_seconds, values: 0+30x40 }
      - { series: pointsman_round_interval_seconds, values: 5x40 }
      - { series: 'pointsman_watch_failures_total{what="webhook"}', values: 0 1x39 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 15m, exp_samples: [] }
  - name: a shard is missed if it vanishes, even if the other misses a scrape, or if another runs twice instead
    interval: 30s
    input_series:
      - { series: 'up{job="pointsman-watch"}', values: 1x20 }
      - { series: 'pointsman_shards{fleet="whole",shard="1"}', values: 2x20 }
      - { series: 'pointsman_shards{fleet="whole",shard="2"}', values: 2x20 }
      - { series: 'pointsman_shards{fleet="half",shard="1"}', values: 2x4 stale 2x9 }
      - { series: 'pointsman_shards{fleet="half",shard="2"}', values: 2 stale }
      - { series: 'pointsman_shards{fleet="twice",shard="1",instance="a"}', values: 2x20 }
      - { series: 'pointsman_shards{fleet="twice",shard="1",instance="b"}', values: 2x20 }
      - { series: 'pointsman_shards{fleet="gone",shard="1"}', values: 1 stale }
    promql_expr_test:
      - expr: count by (alertname, fleet) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="PointsmanShardMissing",fleet="half"}', value: 1 }
          - { labels: '{alertname="PointsmanShardMissing",fleet="twice"}', value: 1 }
          - { labels: '{alertname="PointsmanFleetNotWatched",fleet="gone"}', value: 1 }
  - name: shards must agree on their number, and on that of the hosts
    interval: 30s
    input_series:
      - { series: 'up{job="pointsman-watch"}', values: 1x20 }
      - { series: 'pointsman_shards{fleet="count",shard="1"}', values: 1x20 }
      - { series: 'pointsman_shards{fleet="count",shard="2"}', values: 2x20 }
      - { series: 'pointsman_shard_hosts{fleet="hosts",shard="1",scope="own"}', values: 4x20 }
      - { series: 'pointsman_shard_hosts{fleet="hosts",shard="2",scope="own"}', values: 5x20 }
      - { series: 'pointsman_shard_hosts{fleet="same",shard="1",scope="own"}', values: 4x20 }
      - { series: 'pointsman_shard_hosts{fleet="same",shard="1",scope="sampled"}', values: 1x20 }
      - { series: 'pointsman_shard_hosts{fleet="same",shard="2",scope="own"}', values: 5x20 }
    promql_expr_test:
      - expr: count by (alertname, fleet) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="PointsmanShardsDisagree",fleet="count"}', value: 1 }
          - { labels: '{alertname="PointsmanShardsDisagree",fleet="hosts"}', value: 1 }
  - name: an address on two hosts fires, and a failover does not
    interval: 30s
    input_series:
      - { series: 'up{job="pointsman-watch"}', values: 1x20 }
      - { series: 'pointsman_floating_address{fleet="split",address="10.0.0.9",node="a"}', values: 1x20 }
      - { series: 'pointsman_floating_address{fleet="split",address="10.0.0.9",node="b"}', values: 1x20 }
      - { series: 'pointsman_floating_address{fleet="moved",address="10.0.0.9",node="a"}', values: 1x6 stale }
      - { series: 'pointsman_floating_address{fleet="moved",address="10.0.0.9",node="b"}', values: _x5 1x9 }
    promql_expr_test:
      - expr: count by (alertname, fleet) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="PointsmanDuplicateAddress",fleet="split"}', value: 1 }
