# Sourced instead of lib.sh by scripts that fill a disk: runs the script in a mount namespace of its own, where small_disk SIZE FOLDER mounts one.
if [ -z "${COUNTERSIGN_MOUNTS:-}" ]; then
  unshare -rm true 2>/dev/null || {
    echo "   FAILED: this machine gives no mount namespace (unshare -rm), so that no full disk can be made" >&2
    exit 1
  }
  exec unshare -rm env COUNTERSIGN_MOUNTS=1 bash "$0"
fi
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
mounted=()
undo() {
  for m in "${mounted[@]}"; do umount -l "$m" || true; done
}
small_disk() {
  mount -t tmpfs -o size="$1",mode=700 none "$2"
  mounted+=("$2")
}
