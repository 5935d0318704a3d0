# One PostgreSQL server, which makes a checkpoint three times a second.
cluster: postgres
version: 1
nodes: 1
unprivileged: true
settings:
  FSYNC: ['on', 'off']
setup: |
  set -eu
  PATH=$PATH:$(pg_config --bindir)
  initdb --pgdata data --username pinyon --auth trust --no-locale --no-sync --wal-segsize 1
  echo 'host all pinyon 10.0.0.0/8 trust' >> data/pg_hba.conf
  # The server syncs every file after a crash, and two thirds of them belong to the templates.
  postgres --single -F -D data postgres <<END
  UPDATE pg_database SET datistemplate = false
  DROP DATABASE template0
  DROP DATABASE template1
  END
start: |
  set -u
  PATH=$(pg_config --bindir):$PATH
  rm -f data/postmaster.pid
  # A killed server would leave its System V memory behind, so mark that for removal. The lock file names it.
  (until set -- $(sed -n 7p data/postmaster.pid); [ "${2:-}" ]; do sleep 0.05; done; ipcrm -m "$2") 2>/dev/null &
  # The server may exit after an I/O error. The loop must then end too, or the node would still count as running.
  (while sleep 0.3 && kill -0 $$; do
    printf '%s\n' 'CHECKPOINT \watch 0.3' | psql -Xq -h "$PINYON_IP" -U pinyon postgres
  done) >/dev/null 2>&1 &
  exec postgres -D data -h "$PINYON_IP" --fsync="$FSYNC" --unix_socket_directories= --shared_buffers=8MB \
    --dynamic_shared_memory_type=mmap --log_checkpoints=on --restart_after_crash=off
ready: '"$(pg_config --bindir)/pg_isready" -h "$PINYON_IP" -U pinyon -d postgres'
url: postgres://pinyon@$PINYON_IP:5432/postgres
