# shellcheck shell=bash disable=SC2034,SC2154 # The variables are those of sites.sh.
# Follows administer/keys.md on the ring of plain-ring.md, while it has the sites fra, ams and par.

# join_sites TEXT: the sites join the ceremony that this running command of Ada's has opened.
join_sites() {
  values[HASH]=$(await "$1" ada 'join --site par --plan \K\w+(?= )')
  values[TABLE]=$(await "$1" ada 'join --site par .* --table \K\S+:7400')
  follow 'ring join --site'
}

add_a_key() {
  make_further_key
  sign_with_further_key further
}
make_further_key() {
  page_turn "$root/deploy/docs/administer/keys.md"
  [ $(($(count_until '--wait 5m') - $(places_of approve | wc -w))) -le 5 ] || fail "a further key takes more than 5 commands"
  begin 'key add' ada
  join_sites 'key add'
  values[REQUEST]=$(request_of 'key add')
  finish 'key add' ada 4
  follow approve
  follow '--wait 5m'
}
# sign_with_further_key FILE
sign_with_further_key() {
  patiently 4 "$1" ada "echo $1 >$1 && countersign sign $1 --key release --as openpgp --wait 0"
  grep -oP -m 1 '^request \K[0-9a-f]{64}' "$work/$1.log" >"$work/$1.id"
  patiently 3 "$1" ada "countersign approve $(cat "$work/$1.id") --document $1 --card ada.card --connection .countersign/ceremonies/team-*/team.connection"
  has_line 'own request' "$work/$1.log" || fail "Ada is not told why she does not count: $(cat "$work/$1.log")"
  local person
  for person in ben cy; do
    patiently 0 "$1" $person "echo $1 >$1 && countersign approve $(cat "$work/$1.id") --document $1 --card $person.card --connection team.connection"
  done
  until_true 300 on user@ada "countersign sign $1 --key release --as openpgp --wait 1m"
  on user@ada "countersign key public release >release.pem && countersign verify $1 $1.asc --public-key release.pem" >/dev/null ||
    fail "the signature of the further key"
  stage "a further key signs, and Ada does not count for her own request"
}
