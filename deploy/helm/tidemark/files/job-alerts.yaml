# Alerts for the chart's own objects, from the metrics of kube-state-metrics. The chart fills in the two words in capitals.
groups:
  - name: tidemark-kubernetes
    rules:
      # A failed Job stays in the history after a later one has succeeded, so this rule asks the CronJob.
      - alert: TidemarkCronJobFailed
        expr: >-
          (kube_cronjob_status_last_schedule_time{namespace="NAMESPACE", cronjob=~"RELEASE-.+-(backup|expire|verify|rehearse)"}
            unless on(namespace, cronjob)
            (kube_cronjob_status_last_successful_time >= on(namespace, cronjob) kube_cronjob_status_last_schedule_time))
          and on(namespace, cronjob) kube_cronjob_status_active == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The last run of {{ $labels.cronjob }} has failed"
          action: "`kubectl logs` of the Job's pods shows the error and a hint. Exit code 4 means that something is damaged."

      - alert: TidemarkReceiverPodDown
        expr: kube_deployment_status_replicas_available{namespace="NAMESPACE", deployment=~"RELEASE-.+-receive"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.deployment }} does not run"
          action: "`kubectl logs` shows why. Meanwhile its slot keeps WAL on the server, and with --synchronous all commits wait."
