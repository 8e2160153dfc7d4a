#!/usr/bin/env bash
# Runs perf in several Kubernetes pods, and prints their merged latency percentiles.
# This script must run in bash 3.2, which is what macOS ships.

set -eu -o pipefail

readonly EXIT_FAILED=1 EXIT_USAGE=2 EXIT_NOT_MET=15 EXIT_INTERRUPTED=130
readonly POLL_INTERVAL_SECONDS=2
readonly MAX_FAILED_POLLS=10
readonly CLEANUP_TIMEOUT_SECONDS=120
readonly FAILED_POD_LOG_LINES=20

here=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
repository=$here/../..

pods=4
cpu=1
ready_timeout_seconds=300
start_delay_seconds=20
output=''
perf_options=()

# The unique name keeps this run from changing or deleting the Job of another run.
name=perf-$(date +%s)-$RANDOM
has_resources=false
last_progress=''
context=''
namespace=''

usage() {
  cat << END
Usage: $0 [OPTION...] PERF_OPTION...

Runs perf in several pods in kubectl's current namespace, and prints the merged latency percentiles.

  --pods N                 The number of pods (default: $pods).
  --cpu QUANTITY           The CPU request of each pod, such as 2 or 500m (default: $cpu).
  --ready-timeout SECONDS  How long to wait until all pods are running (default: $ready_timeout_seconds).
  --start-delay SECONDS    How long the running pods have to connect to Kafka (default: $start_delay_seconds).
  --output DIR             Keep the pods' histogram logs in this new directory.

Every pod passes the other options to perf. See './jbang perf --help'.
END
}

say() {
  printf '%s\n' "$1" >&2
}

die() {
  say "$2"
  exit "$1"
}

# Prints progress, unless it is the same as last time.
show_progress() {
  if [[ -n $1 && $1 != "$last_progress" ]]; then
    say "$1"
    last_progress=$1
  fi
}

# ---- Options ----

# The arguments are a pattern, its description, the option and its value.
require_value() {
  [[ ${4:-} =~ $1 ]] || die "$EXIT_USAGE" "$3 needs $2."
}

parse_options() {
  local count='^[1-9][0-9]{0,5}$' quantity='^([0-9]+m|[0-9]*[.]?[0-9]+)$' word
  while (($#)); do
    case $1 in
      --pods=* | --cpu=* | --ready-timeout=* | --start-delay=* | --output=*)
        word=$1
        shift
        set -- "${word%%=*}" "${word#*=}" "$@"
        continue
        ;;
      --pods) require_value "$count" 'a positive number' "$@"; pods=$2; shift ;;
      --cpu) require_value "$quantity" 'a quantity such as 2 or 500m' "$@"; cpu=$2; shift ;;
      --ready-timeout) require_value "$count" 'a number of seconds' "$@"; ready_timeout_seconds=$2; shift ;;
      --start-delay) require_value "$count" 'a number of seconds' "$@"; start_delay_seconds=$2; shift ;;
      --output) require_value . 'a directory' "$@"; output=$2; shift ;;
      --start-at | --start-at=* | --hdr-log | --hdr-log=*)
        die "$EXIT_USAGE" "This script sets ${1%%=*} itself. Remove the option."
        ;;
      -h | --help) usage; exit ;;
      *) perf_options+=("$1") ;;
    esac
    shift
  done

  [[ ! -e $output ]] || die "$EXIT_USAGE" "$output already exists. Specify a new directory for --output."
  ((${#perf_options[@]})) || die "$EXIT_USAGE" "$(usage)"
  type -P kubectl > /dev/null 2>&1 || die "$EXIT_USAGE" "kubectl is not installed, or is not on the PATH."
}

# ---- The Job ----

# The user may switch to another context or namespace during the run. The Job must still be found and deleted.
remember_context() {
  context=$(command kubectl config current-context 2> /dev/null) || true
  namespace=$(command kubectl config view --minify -o 'jsonpath={..namespace}' 2> /dev/null) || true
}

kubectl() {
  if [[ -n $context ]]; then
    command kubectl --context "$context" --namespace "${namespace:-default}" "$@"
  else
    command kubectl "$@"
  fi
}

# The image provides Kafka's libraries. The ConfigMap adds perf, two other libraries and the options.
create_job() {
  # Your JDK may be newer than the image's. JBang would ignore that option if it found a build in its cache.
  JBANG_CACHE_DIR_JARS=$work/jars "$repository/jbang" export portable --compile-option=--release=25 \
    --output "$work/perf/perf.jar" "$repository/scripts/PerfTest.java" > "$work/export.log" 2>&1 ||
    die "$EXIT_FAILED" "Cannot build perf: $(cat "$work/export.log")"
  cp "$work"/perf/lib/{picocli,jackson-jr}*.jar "$work/perf"
  printf '%s\n' "${perf_options[@]}" > "$work/perf/options"

  has_resources=true
  kubectl create configmap "$name" --from-file="$work/perf" >&2
  sed -e "s/[$]{NAME}/$name/" -e "s/[$]{PODS}/$pods/" -e "s/[$]{CPU}/$cpu/" "$here/perf-job.yaml" |
    kubectl create -f - >&2
}

clean_up() {
  local code=$?
  trap '' INT TERM HUP PIPE
  set +e

  if $has_resources; then
    say "Deleting the Job and its pods."
    # Foreground deletion waits for the pods, so the load has stopped when this script exits.
    if ! kubectl delete job,configmap "$name" --ignore-not-found --cascade=foreground \
      --timeout="${CLEANUP_TIMEOUT_SECONDS}s" > /dev/null; then
      say "The cleanup failed. To try again, run: kubectl delete job,configmap $name"
      ((code)) || code=$EXIT_FAILED
    fi
  fi

  rm -rf "$work"
  # An empty output directory would make the next attempt fail.
  [[ -z $output ]] || rmdir "$output" 2> /dev/null
  exit "$code"
}

# Runs 'kubectl get'. A short outage of the API server shouldn't end a long load test, so failures are retried.
get() {
  local attempt
  for ((attempt = 1; attempt <= MAX_FAILED_POLLS; attempt++)); do
    kubectl get "$@" && return
    sleep "$POLL_INTERVAL_SECONDS"
  done
  die "$EXIT_FAILED" "Cannot read the status of the Job $name."
}

# Prints the log of the pod with the index $1. The other arguments go to kubectl.
pod_log() {
  local index=$1
  shift
  kubectl logs -l "job-name=$name,batch.kubernetes.io/job-completion-index=$index" "$@"
}

# Sets $succeeded to the number of finished pods. If a pod has failed, prints its log and exits.
check_job() {
  local status failed
  status=$(get job "$name" -o 'jsonpath={.status.succeeded}/{.status.failedIndexes}')
  succeeded=${status%/*}
  failed=${status#*/}
  [[ -n $failed ]] || return 0

  # The failed indexes are a list such as 1,3-5.
  local first=${failed%%[,-]*}
  say "The log of pod $first ends with:"
  pod_log "$first" --tail="$FAILED_POD_LOG_LINES" 2>&1 | sed 's/^/  /' >&2 || true
  if [[ $failed == "$first" ]]; then
    die "$EXIT_FAILED" "Pod $first failed, so the load test has no result."
  fi
  die "$EXIT_FAILED" "Pods $failed failed, so the load test has no result."
}

# Prints one line for each pod that isn't running yet, with the reason from the scheduler or the kubelet.
describe_pending_pods() {
  local index='{.metadata.labels.batch\.kubernetes\.io/job-completion-index}'
  local scheduler='{.status.conditions[?(@.type=="PodScheduled")].message}'
  local kubelet='{.status.containerStatuses[*].state.waiting.reason}'
  get pods -l "job-name=$name" --field-selector status.phase=Pending \
    -o "jsonpath={range .items[*]}Pod $index is pending. $scheduler$kubelet{\"\\n\"}{end}"
}

# Sets $running to the names of the pods. No pod sends any load until all of them are running.
await_pods() {
  local deadline=$((SECONDS + ready_timeout_seconds)) count pending
  while true; do
    check_job
    running=$(get pods -l "job-name=$name" --field-selector status.phase=Running -o name)
    count=$(($(wc -w <<< "$running")))
    ((count < pods)) || return 0

    pending=$(describe_pending_pods)
    show_progress "$count of $pods pods are running.${pending:+$'\n'}$pending"
    if ((SECONDS >= deadline)); then
      # If a quota or a policy rejects a pod, only the Job's events have the reason.
      kubectl get events --field-selector "involvedObject.name=$name,type=Warning" --ignore-not-found >&2 || true
      die "$EXIT_NOT_MET" "Only $count of $pods pods were running after $ready_timeout_seconds s, so no load was sent.\
 If the cluster is full, lower --pods or --cpu."
    fi
    sleep "$POLL_INTERVAL_SECONDS"
  done
}

start_load() {
  local seconds start format=+%Y-%m-%dT%H:%M:%SZ
  seconds=$(($(date +%s) + start_delay_seconds))
  # The first form is for GNU date, and the second is for macOS.
  start=$(date -u -d "@$seconds" "$format" 2> /dev/null || date -u -r "$seconds" "$format")

  local pod request requests=()
  for pod in $running; do
    kubectl exec "$pod" -c perf -- sh -c "echo $start > /tmp/start" &
    requests+=("$!")
  done
  for request in "${requests[@]}"; do
    wait "$request" || die "$EXIT_FAILED" "Cannot send the start time to the pods with 'kubectl exec'."
  done
  say "All pods are running. The load starts in $start_delay_seconds s, at $start."
}

# Shows each pod's latest progress line until all pods have finished.
await_results() {
  local lines
  check_job
  until [[ $succeeded == "$pods" ]]; do
    lines=$(kubectl logs -l "job-name=$name" --tail=1 --prefix 2> /dev/null |
      sed -n "s|^\[pod/$name-\([0-9]*\)-[^ ]* \(.* records sent.*\)|Pod \1: \2|p" | sort -k 2n) || true
    show_progress "$lines"
    sleep "$POLL_INTERVAL_SECONDS"
    check_job
  done
}

# Each pod prints its histogram log after perf's own output.
merge_results() {
  local directory=${output:-$work} index
  for ((index = 0; index < pods; index++)); do
    pod_log "$index" --tail=-1 | sed -n '/^#\[/,$p' > "$directory/pod-$index.hlog"
  done
  "$repository/jbang" merge-latency "$directory"/pod-*.hlog
}

parse_options "$@"
[[ -z $output ]] || mkdir -p "$output" || die "$EXIT_USAGE" "Cannot create $output. Specify another --output."

work=$(mktemp -d "${TMPDIR:-/tmp}/kraft-lab-load.XXXXXX")
trap clean_up EXIT
trap 'exit "$EXIT_INTERRUPTED"' INT TERM HUP PIPE

remember_context
create_job
await_pods
start_load
await_results
merge_results
