# shellcheck shell=bash disable=SC2154
# Every mode, scheme and hash; pipes, awkward names, large files and digests; and what is refused before anybody is asked.
head -c 30000 /dev/urandom >document
# is_signature FILE [OPENSSL_OPTION...]
is_signature() { must openssl dgst -sha256 "${@:2}" -verify "$public_key" -signature "$1" document; }

for hash in sha256 sha384 sha512; do
  for mode in parallel serial; do
    for scheme in pkcs1-v1_5 pss; do
      output=$mode-$scheme-$hash.sig options=()
      [ $scheme != pss ] || options=(-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest)
      must cs sign document --mode $mode --scheme $scheme --hash $hash --output $output --wait "$limit"
      must cs verify document $output --public-key "$public_key"
      must openssl dgst -$hash "${options[@]}" -verify "$public_key" -signature $output document
    done
  done
  must cmp {parallel,serial}-pkcs1-v1_5-$hash.sig
done

# A signature that differs is replaced only with --force.
must cs sign document
must json .id cs sign document
printf x >>document.sig
says 1 '' cs sign document
must cs sign document --force
must cmp document.sig parallel-pkcs1-v1_5-sha256.sig
{ cat document && echo; } >changed
says 10 '' cs verify changed document.sig --public-key "$public_key"
must openssl genrsa -out other.key 2048
must openssl dgst -sha256 -sign other.key -out other.sig document
says 10 '' cs verify document other.sig --public-key "$public_key"
rm document.sig

ln document hard-link
says 1 'is the same file as the input' cs sign document -o hard-link --force
says 1 'missing does not exist' cs sign changed -o missing/changed.sig
lacks said 'is accepted'
is_signature parallel-pkcs1-v1_5-sha256.sig
says 1 '' cs status --ring Foo
says 1 '' cs sign nothing-here
says 1 nosuchkey cs sign document --key nosuchkey
says 1 '' cs sign document --mode sideways
says 3 '' cs sign document --key swa
printf -- '--force' >options
echo 'a document' >@options
must cs sign @options
verifies @options

# Pipes, other spellings of the options, and names beyond ASCII.
"$countersign" sign - <document >from-input.sig 2>said
is_signature from-input.sig
"$countersign" sign <(cat document) --hash SHA-256 --scheme PSS --mode Parallel --wait 4m 2>said | cat >piped.sig
is_signature piped.sig -sigopt rsa_padding_mode:pss
"$countersign" status 2>said | true
lacks said 'could not be written'
cp document Größe
LC_ALL=C must "$countersign" sign Größe --wait 4m
verifies Größe
LC_ALL=C says 1 'is not valid UTF-8' "$countersign" sign document -o "$(printf 'Gr\366\337e.sig')"

# A digest is signed, and another machine downloads the signature by a prefix of the id.
id=$(cs sign --digest "$(sha256sum document | cut -d' ' -f1)" --name image --wait 4m --format JSON 2>said | jq -r .id)
is_signature image.sig
mkdir -p runner/rings/local
cp -a "$COUNTERSIGN_HOME/rings/local/client" runner/rings/local/
must cs request download "${id:0:12}" --home runner --document document --evidence
verifies document
"$countersign" request combine document.evidence - -o /dev/stdout <document >combined.sig 2>said
is_signature combined.sig
must "$countersign" request download "$id" -o >(cat >substituted.sig)
wait $!
is_signature substituted.sig
says 6 '' cs request download "$id" --document changed
absent changed.sig
cp "$nodes/coordinator/journal/events.journal" journal-copy
"$countersign" audit evidence "${id:0:12}" journal-copy -o - >archived.evidence 2>said
must cmp archived.evidence document.evidence
