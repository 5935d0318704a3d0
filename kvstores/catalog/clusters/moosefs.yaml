# MooseFS, from Debian's moosefs-master, moosefs-chunkserver and moosefs-client. Each node mounts the file system, which
# needs root. One master has the names, and each file's data is on two of the three chunk servers.
cluster: moosefs
version: 1
url: file://$TMPDIR/mount
rate: 50
timeout: 3s
failover: 5s
start: | # A killed client leaves a dead mount. With mfsdelayedinit, a new one can start while the master is down.
  umount --lazy "$TMPDIR/mount" 2>/dev/null
  mkdir -p "$TMPDIR/mount"
  exec "${PINYON_SERVER:-mfsmount}" "$TMPDIR/mount" -f -c /dev/null -H master-1 -o mfsdelayedinit,mfsnice=0
ready: grep -qF "/$PINYON_NODE/mount " /proc/mounts # mountpoint would wait for the master
services:
  master:
    url: tcp://$PINYON_IP:9421
    setup: |
      printf 'MFSM NEW' >metadata.mfs
      echo '* / rw,alldirs,maproot=0' >exports.cfg
      printf '%s\n' "WORKING_USER = $(id -un)" "WORKING_GROUP = $(id -gn)" 'NICE_LEVEL = 0' "DATA_PATH = $PINYON_DIR" \
        "EXPORTS_FILENAME = $PINYON_DIR/exports.cfg" 'TOPOLOGY_FILENAME = /dev/null' >master.cfg
    start: exec mfsmaster -f -c "$PINYON_DIR/master.cfg" ${PINYON_RESTART:+-a} start # -a replays the change log
  chunks:
    nodes: 3
    url: tcp://$PINYON_IP:9422
    setup: |
      mkdir chunks && echo "$PINYON_DIR/chunks" >disks.cfg
      printf '%s\n' "WORKING_USER = $(id -un)" "WORKING_GROUP = $(id -gn)" 'NICE_LEVEL = 0' "DATA_PATH = $PINYON_DIR" \
        "HDD_CONF_FILENAME = $PINYON_DIR/disks.cfg" 'MASTER_HOST = master-1' 'MASTER_RECONNECTION_DELAY = 1' \
        'HDD_FSYNC_BEFORE_CLOSE = 1' >chunks.cfg
    start: exec mfschunkserver -f -c "$PINYON_DIR/chunks.cfg" start
