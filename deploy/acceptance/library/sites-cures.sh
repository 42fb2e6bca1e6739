# shellcheck shell=bash disable=SC2154 # sites.sh and sites-parties.sh set the variables.
# Reads the findings of a ring of sites-parties.sh, and types their cures word for word. It knows no cure itself.
# Files that a step writes are carried to the machines of later steps, and a new connection file to all people.

# Prints the findings of Ada's status that are more than advice, one in a line, and keeps its list of parties.
ring_findings() {
  status >"$work/status.json" || true
  ! jq -e '.parties | length > 0' "$work/status.json" 2>/dev/null | has_line true || jq .parties "$work/status.json" >"$work/parties.json"
  troubles status ada <"$work/status.json"
}
# host_findings HOST: the same for the doctor of a site or a person.
host_findings() {
  local command="countersign doctor --card $1.card --connection team.connection"
  [[ ! $1 =~ ^(fra|ams|par)$ ]] || command='sudo countersign doctor'
  quick "$1" "$command --format json" >"$work/doctor.json" 2>"$work/doctor.err" || true
  troubles doctor "$1" <"$work/doctor.json"
}
troubles() {
  jq -cs --arg by "$1" --arg host "$2" '(.[0].findings // [{cause: "no-answer", subject: $by, cure: []}])[] | select(.state != "advice") + {$by, $host}'
}

host_of() {
  jq -r --arg name "$1" 'map(select(.name == $name))[0] // {role: "requester"} |
    if .role == "requester" then "ada" elif .role | endswith("card") then .name else .host | split(".")[0] end' "$work/parties.json"
}

# words_in FILE: prints the last fingerprint that an output has as words.
words_in() { grep -aoP '^(words)? *\K[a-z]{5}([ -][a-z]{5}){7,}$' "$1" | tr - ' ' | xargs -n 1 | tail -n 16 | xargs || true; }

# type_step HOST COMMAND
type_step() {
  local command=$2 word file status=0 repeats=0
  command=${command//CARD/$1.card} command=${command//CONNECTION/team.connection}
  [[ $command != *PINFILE* ]] || command=${command//URI/$(token_uri "$1")} command=${command//PINFILE/token.pin}
  [[ $command != *TICKET* ]] || { command=$(sed -E "s/( TICKETS?)+/ $(xargs <"$work/tickets")/" <<<"$command") && rm "$work/tickets"; }
  [[ $command != *'backup restore'*--via* ]] || command+=${restore_before:+ --before $restore_before}
  command=${command/--via COMMAND/--via \'ssh $1@vault.example.org\'} command=${command/--custodians NAMES/--custodians ben,cy,dee}
  [[ $command != *WORDS* ]] || command=${command//WORDS/\"$(cat "$work/words")\"}
  for file in "$work"/carried/*; do
    [ ! -f "$file" ] || [[ $command != *"${file##*/}"* && $file != *.unlock ]] || on "user@$1" "cat >${file##*/}" <"$file"
  done
  say "  [$1] $command"
  echo "$command" >>"$work/steps"
  on "user@$1" 'touch .before'
  try_typed "$1" "$command" || status=$?
  # The ring's own record, such as the one that ends a resharing, can overtake a change. The command then asks to be repeated.
  while [ $status = 3 ] && has_line 'while this request waited: repeat the command' "$typed_log" && [ $((repeats += 1)) -le 3 ]; do
    say "  [$1] again, because another record came first"
    try_typed "$1" "$command" && status=0 || status=$?
  done
  # Doctor and status fail while they find more to do.
  [[ $status =~ ^[04]$ || "$2 $status" =~ (doctor\ 1|status\ [125])$ ]] || fail "exit $status: $(tail -n 15 "$typed_log")"
  word=$(words_in "$typed_log")
  [[ $2 == *WORDS* ]] || [ -z "$word" ] || echo "$word" >"$work/words"
  ! word=$(grep -aoP -m 1 'backup restore confirm \K(\S+:\S+ ?)+' "$typed_log") || echo "$word" >>"$work/tickets"
  # An unchanged welcome file is not written again.
  [[ $2 != *'node welcome'* ]] || on "user@$1" 'touch -c team.welcome'
  for file in $(on "user@$1" "find . -maxdepth 1 -type f -newer .before ! -name '*.card' -printf '%P\n'"); do
    on "user@$1" "cat $file && rm -f $1.piece" >"$work/carried/$file"
  done
}

# type_steps HOST STEP...: a step that names no machine is typed at this host.
type_steps() {
  local step party
  rm -rf "$work/carried" && mkdir "$work/carried"
  for step in "${@:2}"; do
    [ -n "$(jq -r .shell <<<"$step")" ] || { say "  by hand: $(jq -r .action <<<"$step")" && continue; }
    party=$(jq -r '.on // ""' <<<"$step")
    type_step "$(if [ -n "$party" ]; then host_of "$party"; else echo "$1"; fi)" "$(jq -r .shell <<<"$step")"
  done
}

# type_cure FINDING CONDITIONS: types the steps whose condition matches, or those without one if none does.
# Where the cure depends on a backup, it is used, unless without_backup is set.
type_cure() {
  local steps party
  say "$(jq -r '"\(.by): \(.subject): \(.text)"' <<<"$1")"
  # shellcheck disable=SC2016 # For jq.
  local choice='def on_backup: "as current$|a copy of it exists$"; def on_none: "no file of it is left$|no copy of it exists$";
    .cure | map(select(.condition | test(if $without == "" then on_none else on_backup end) | not)) |
    (map(select(.condition | test($holds))) | select(length > 0)) // map(select(.condition | . == "" or (test("^(an administrator|that backup)")))) | .[]'
  mapfile -t steps < <(jq -c --arg holds "$2" --arg without "${without_backup:-}" "$choice" <<<"$1")
  [ ${#steps[@]} -gt 0 ] || fail "the finding has no cure: $1"
  type_steps "$(jq -r .host <<<"$1")" "${steps[@]}"
  for party in ada ben cy dee eve; do on "user@$party" "[ ! -e $party-new.card ] || mv $party-new.card $party.card"; done
}

# Reads findings. Nodes need a moment to meet again, so one that may be their silence is given time.
may_end_by_itself() {
  jq -es 'any(.state == "unknown" or .cure[0].condition == "this lasts" or
    (.cause | test("down|unheard|disarm|no-answer|differs|reshar|outside|starting|store-failing|without-backup")))' >/dev/null
}
# cure_the_rest HOST CONDITIONS: until neither status nor that host's doctor finds anything.
cure_the_rest() {
  local found since=$SECONDS cures=0
  while found=$(ring_findings) && { [ -n "$found" ] || found=$(host_findings "$1"); } && [ -n "$found" ]; do
    if [ $((SECONDS - since)) -lt 120 ] && may_end_by_itself <<<"$found"; then
      sleep 2
    else
      [ $((cures += 1)) -le 6 ] || fail "the cures do not end: $found"
      type_cure "${found%%$'\n'*}" "$2"
      since=$SECONDS
      sleep 2
    fi
  done
}
