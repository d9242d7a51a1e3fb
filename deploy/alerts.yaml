# Alerting rules for Prometheus. See docs/guides/operations.md.
groups:
  - name: egregore
    rules:
      - alert: WorldIsGone
        expr: absent_over_time(egregore_sessions[2m])
        annotations: { summary: The server has sent no metrics for two minutes }
      - alert: WorldIsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(egregore_tick_duration_milliseconds_bucket[5m]))) > 50
        for: 5m
        annotations: { summary: The 99th percentile of tick duration is above 50 ms }
      - alert: RoomIsBusy
        expr: egregore_rooms_busiest_percent > 80
        for: 5m
        annotations: { summary: One world uses most of a core. Sort the console's rooms by CPU }
      - alert: ErrorsAreLogged
        expr: sum by (instance) (rate(egregore_errors_total[5m])) > 0.1
        for: 5m
        annotations: { summary: The server keeps logging errors. Sort the console's rooms by errors }
      - alert: DiskIsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(egregore_journal_commit_milliseconds_bucket[5m]))) > 250
        for: 5m
        annotations: { summary: The 99th percentile of journal commit time is above 250 ms }
      - alert: PlayersAreTurnedAway
        expr: sum by (code) (rate(egregore_refusals_total{code=~"Overloaded|StorageUnavailable"}[5m])) > 1
        for: 5m
        annotations: { summary: 'The server refuses players or reducer calls: {{ $labels.code }}' }
      - alert: TrafficIsRelayed
        expr: egregore_relayed_percent > 50
        for: 15m
        annotations: { summary: Most players have no direct links. Check that the UDP port is open }
      - alert: PaymentsNeedAttention
        expr: egregore_payments_alerts > 0
        for: 15m
        annotations: { summary: Payments have an open alert. The console and the log say which }
