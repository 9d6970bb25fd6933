image:
  repository: fanfold
  tag: "0.11.0"
  pullPolicy: IfNotPresent
# For a private registry: [{ name: SECRET }]
imagePullSecrets: []

# A Secret with `secret` (the cluster's), `ca.pem`, `tls.pem` and `tls-key.pem`:
#   fanfold certs create tls --secret --host '*.RELEASE-coordinators.NAMESPACE.svc.cluster.local'
# docker/README.md has the commands for both secrets.
doorSecret: fanfold-door
# A Secret with `token` (fanfold token create --role worker), `ca.pem`, `tls.pem` and `tls-key.pem`, for workers.
workerSecret: fanfold-worker-door

clusterDomain: cluster.local

coordinators:
  # 1, 3, 5 or 7. docker/README.md says how to change it later.
  replicas: 3
  # The value of replicas at the first installation. Helm remembers it; set it if you deploy with helm template.
  founders: 0
  # Confirms, for an upgrade to fewer replicas, that the others were removed from the cluster.
  removedDownTo: 0
  # Never two on one host. Only for trying the chart on a single node: false.
  separateHosts: true
  storage: 10Gi
  # Empty: the cluster's default.
  storageClass: ""
  resources:
    requests: { cpu: 500m, memory: 512Mi }
    limits: { memory: 2Gi }
  nodeSelector: {}
  tolerations: []
  # Where failures are posted. If the URL contains a key, name a Secret that has it as `url` instead.
  notifyUrl: ""
  notifySecret: ""
  # As --notify-format and --notify-warnings.
  notifyFormat: ""
  notifyWarnings: false
  # Lets clients cancel, pause and resume only their own jobs.
  protectJobs: true
  # The number of finished jobs to remember. 0: the default.
  history: 0
  # Further variables, as in a container's spec, and options of fanfold coordinator.
  env: []
  extraArgs: []

workers:
  replicas: 4
  # Keeps the workers on the previous release while the coordinators are upgraded. Empty for image.tag.
  imageTag: ""
  slots: 2
  executorMemory: 2G
  # Space for map outputs, temporary files, and the packages and files of jobs. It is requested as ephemeral-storage of the node.
  # On nodes with small disks, lower it, or set a smaller resources.requests.ephemeral-storage.
  scratch: 50Gi
  # Takes that space from a volume that lives as long as the pod, instead of the node's disk. An empty class is the cluster's default.
  scratchVolume: { enabled: false, storageClass: "" }
  # A claim (ReadWriteMany) that holds inputs and outputs, mounted by all workers at /data. Set it to "" if they are on S3.
  dataClaim: fanfold-data
  # How long a worker may drain: as long as the longest task and the hand-over of its map outputs. The pod gets 30 s more.
  terminationGracePeriodSeconds: 600
  resources:
    requests: { cpu: "2", memory: 4Gi }
    limits: { memory: 6Gi }
  # For credentials from the cloud's workload identity. Empty: the namespace's default.
  serviceAccountName: ""
  # Variables of the worker, as in a container's spec. The worker itself reads those for S3.
  env: []
  envFrom: []
  # The names of the variables that job code may read, such as PGPASSWORD or an API key.
  passEnv: []
  # Further options of fanfold worker, such as --has=gpu=1.
  extraArgs: []
  extraVolumes: []
  extraVolumeMounts: []
  nodeSelector: {}
  tolerations: []
  affinity: {}
  autoscaling:
    enabled: false
    # 0 needs Kubernetes' feature gate HPAScaleToZero, and the metric fanfold_slots_wanted.
    minReplicas: 2
    maxReplicas: 40
    # fanfold_slots_wanted gives each running or runnable task a slot. fanfold_tasks_pending gives each worker pendingTasksPerWorker.
    metric: fanfold_slots_wanted
    pendingTasksPerWorker: 8
