#!/bin/bash
# The entry point of the image, compatible with those of the images of Redis, Redis Stack and Valkey:
# runs the server as process 1, or another given program.
#
#   [redis-server | valkey-server | mini-redis] [redis.conf] [--setting value ...]    environment: MINI_REDIS_SETTING=value
#
# Started as root, it gives the server's files in the data directory to the server's user, and runs the
# server as that user.
[ "$(umask)" != 0022 ] || umask 0077
as_redis='setpriv --reuid 999 --regid 999 --clear-groups'

# The server knows which files its arguments name. If they are invalid, it reports that when it starts.
take_files() {
  [ -n "$(find . \! -user 999 | head -n 1)" ] || return 0
  # The JVM logs to standard output, where a warning would become part of the first file's name.
  JAVA_TOOL_OPTIONS='' JDK_JAVA_OPTIONS='' _JAVA_OPTIONS='' \
    MINI_REDIS_JAVA_OPTS='-XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable' \
    mini-redis used-files "$@" </dev/null 2>/dev/null | xargs -0 -r chown -h 999:999
}

case ${1-} in
  '' | -* | *.conf | restore | rebalance | drain | check-backup | check-rdb | check-aof) set -- redis-server "$@" ;;
  /entrypoint.sh) set -- redis-server "${@:2}" ;; # the command of Redis Stack's image
esac
case $1 in
  redis-server | valkey-server | mini-redis | redis-stack-server)
    case ${2-} in
      rebalance | drain | check-backup | check-rdb | check-aof | redis-check-* | -h | --help | -v | --version) ;;
      *)
        # Redis Stack's file, unless the command names another one.
        if [ -f /redis-stack.conf ] && [[ ${2--} == -* ]]; then
          set -- "$1" /redis-stack.conf --dir . --daemonize no "${@:2}"
        fi
        if [ -n "${REDIS_DATA_DIR-}" ]; then
          cd "$REDIS_DATA_DIR" || exit 1
          set -- "$@" --dir "$PWD"
        fi
        [ -z "${REDISGEARS_ARGS-}" ] || echo 'REDISGEARS_ARGS has no effect: that module is not built in' >&2
        set -f # the variables are split into words, but not expanded as globs
        # shellcheck disable=SC2086
        set -- "$@" \
          ${REDISEARCH_ARGS:+--loadmodule redisearch.so $REDISEARCH_ARGS} \
          ${REDISTIMESERIES_ARGS:+--loadmodule redistimeseries.so $REDISTIMESERIES_ARGS} \
          ${REDISJSON_ARGS:+--loadmodule rejson.so $REDISJSON_ARGS} \
          ${REDISBLOOM_ARGS:+--loadmodule redisbloom.so $REDISBLOOM_ARGS} \
          ${REDIS_ARGS-} ${VALKEY_EXTRA_FLAGS-}
        ;;
    esac
    # Without the capability to change the user (cap_drop: ALL), the server stays root.
    if [ "$UID" = 0 ] && $as_redis true 2>/dev/null; then
      take_files "${@:2}"
      exec $as_redis "$@"
    fi
    ;;
esac
exec "$@"
