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

      # A Job whose pod does not start never fails, and its CronJob starts no other one meanwhile.
      - alert: TidemarkJobPending
        expr: kube_pod_status_phase{namespace="NAMESPACE", pod=~"RELEASE-.+-(backup|expire|verify|rehearse)-.+", phase="Pending"} == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Pod {{ $labels.pod }} does not start"
          action: "`kubectl describe pod` says why: no node has room, or an image, a volume or a Secret is missing. Later runs wait for it."

      # This also covers a Job that hangs, and one that gets no pod at all, as under a quota.
      - alert: TidemarkCronJobBlocked
        expr: >-
          time() - kube_cronjob_next_schedule_time{namespace="NAMESPACE", cronjob=~"RELEASE-.+-(backup|expire|verify|rehearse)"} > 3600
          and on(namespace, cronjob) kube_cronjob_status_active > 0
          and on(namespace, cronjob) kube_cronjob_spec_suspend == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cronjob }} has missed a run, because the one before has not ended"
          action: "`kubectl describe job` shows what it waits for. Delete a Job that hangs; the value activeDeadlineSeconds sets a limit."

      - alert: TidemarkReceiverPodDown
        expr: kube_deployment_status_replicas_available{namespace="NAMESPACE", deployment=~"RELEASE-.+-receive"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.deployment }} does not run"
          action: "`kubectl logs` shows why. Meanwhile its slot keeps WAL on the server, and with --synchronous all commits wait."
