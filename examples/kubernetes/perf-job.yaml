# A Job that runs perf in several pods. load-test.sh fills in the name, the number of pods and the CPU request, and
# creates the ConfigMap that holds perf and its options.
apiVersion: batch/v1
kind: Job
metadata:
  name: ${NAME}
spec:
  completionMode: Indexed
  completions: ${PODS}
  parallelism: ${PODS}
  # A restarted pod would miss the start time. With a limit per index, the Job's status says which pod failed.
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              job-name: ${NAME}
      containers:
        - name: perf
          image: apache/kafka:4.4.0
          command: [sh, -c]
          args:
            - |
              # As PID 1, the shell would ignore SIGTERM, and the load would continue after the Job is deleted.
              trap 'exit 143' TERM

              # load-test.sh writes the start time when all pods are running.
              until [ -s /tmp/start ]; do sleep 1; done
              read -r start < /tmp/start
              while IFS= read -r option; do set -- "$@" "$option"; done < /perf/options

              # The shell runs a trap during 'wait', but not during a foreground command.
              # The JVM options are those of perf in jbang-catalog.json, which keep the heap small.
              java -XX:+IgnoreUnrecognizedVMOptions -XX:-PrintWarnings -XX:+AlwaysActAsServerClassMachine \
                -XX:+UnlockDiagnosticVMOptions -XX:+UnlockExperimentalVMOptions \
                -XX:G1ExpandByPercentOfAvailable=0 -XX:MaxTenuringThreshold=0 -XX:InitialRAMPercentage=0.2 \
                -XX:MaxRAMPercentage=65 -XX:ErgoHeapSizeLimit=31g -XX:CompileCommand=quiet \
                '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::*,0.002' \
                '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GCTR::*,0.002' \
                '-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GHASH::*,0.002' \
                -XX:Tier3InvocationThreshold=1000 -XX:Tier3MinInvocationThreshold=500 -XX:Tier3CompileThreshold=10000 \
                -XX:Tier4InvocationThreshold=30000 -XX:Tier4MinInvocationThreshold=4000 \
                -XX:Tier4CompileThreshold=90000 -XX:Tier4BackEdgeThreshold=200000 \
                -XX:+UseTransparentHugePages -XX:NewSize=192m -Xlog:disable -XX:+DisplayVMOutputToStderr \
                -cp '/perf/*:/opt/kafka/libs/*' scripts.PerfTest "$@" \
                --start-at "$start" --hdr-log /tmp/perf.hlog 2>&1 &
              wait $! && cat /tmp/perf.hlog
          resources:
            requests:
              cpu: "${CPU}"
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: perf, mountPath: /perf}
      volumes:
        - name: perf
          configMap:
            name: ${NAME}
