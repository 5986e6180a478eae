#!/bin/sh
# Copies the results of each pod of job.yaml when it is ready. When the Job has ended, it merges them into one verdict.
# Usage: collect.sh [DIRECTORY [FLAGS OF plimsoll merge]]. The exit code is that of plimsoll merge.
# If it is interrupted, run it again with the same directory.
set -eu
directory=${1:-results}
[ $# -eq 0 ] || shift
mkdir -p "$directory"

collect() {
  kubectl logs "$1" > "$directory/$1.log" &&
    kubectl exec "$1" -- sh -c 'cd "$RESULTS" && tar -cz results-*.ndjson' > "$directory/$1.tgz" &&
    mkdir -p "$directory/$1" &&
    tar -xzf "$directory/$1.tgz" -C "$directory/$1" &&
    rm "$directory/$1.tgz" &&
    kubectl exec "$1" -- sh -c 'touch "$RESULTS/collected"'
}

readiness='{range .items[*]}{.metadata.name} {.status.containerStatuses[0].ready}{"\n"}{end}'
while :; do
  pods=$(kubectl get pods -l batch.kubernetes.io/job-name=plimsoll -o "jsonpath=$readiness")
  for pod in $(echo "$pods" | sed -n 's/ true$//p'); do
    collect "$pod" || echo "cannot copy the results of $pod now" >&2
  done
  # kubectl wait takes one condition, and would run into its timeout if the Job ended with the other.
  conditions=$(kubectl get job plimsoll -o 'jsonpath={.status.conditions[?(@.status=="True")].type}')
  case " $conditions " in
    *" Complete "* | *" Failed "*) break ;;
  esac
  sleep "${POLL_SECONDS:-10}"
done

exec npx --no-install plimsoll merge "$directory" "$@"
