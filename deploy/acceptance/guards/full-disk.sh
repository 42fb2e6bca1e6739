# Part of guards-7-ring: two devices are left, both needed; while the disk of one is full nothing is signed, and it goes on by itself when space returns.
log="$nodes/cobalt/log"
expect 0 "$countersign" node kill cobalt >/dev/null
cp -a "$log" "$work/log"
small_disk 4m "$log"
cp -a "$work/log/." "$log/"
again cobalt
signs on-a-small-disk
halts=0
for round in 1 2; do
  dd if=/dev/zero of="$log/filler" bs=4096 >/dev/null 2>&1 || true
  # The page that the log has begun may hold one record more.
  for n in 1 2 3 4; do
    printf 'round %s, %s' "$round" "$n" >"$work/full-$round-$n"
    got=0
    "$countersign" sign "$work/full-$round-$n" --wait 4 >/dev/null 2>&1 || got=$?
    [ "$got" -eq 0 ] || break
  done
  [ "$got" -eq 5 ] || fail "exit $got on a full disk, want 5"
  [ ! -e "$work/full-$round-$n.sig" ] || fail "a signature without its record"
  until_true 20 more cobalt 'cobalt does nothing: its log cannot be written (No space left on device)' "$halts"
  halts=$(count cobalt 'cobalt does nothing: its log cannot be written (No space left on device)')
  says_why() { "$countersign" status --all >"$work/status" && grep -qE "^  cobalt +halted: its log cannot be written \(No space left on device\)$" "$work/status"; }
  until_true 60 says_why
  "$countersign" status --format json | tr -d ' \n' | grep -o '"name":"cobalt"[^}]*' | has_line '"state":"halted"' || fail "status --format json does not say that cobalt is halted"
  rm "$log/filler"
  room=$SECONDS
  expect 0 "$countersign" sign "$work/full-$round-$n" --wait 120 >/dev/null 2>&1
  grep -q '"kind":"node-halted"' "$log/"*.jsonl || fail "cobalt's standstill is not in its log"
  say "round $round: refused, and status said why, while the disk was full (request $n), the same document signed $((SECONDS - room)) s after there was room"
done
expect 0 "$countersign" node kill cobalt >/dev/null
"$countersign" audit verify "$log" >"$work/out" 2>&1 || fail "the log is not sound: $(tail -3 "$work/out")"
say "cobalt's log is sound"
