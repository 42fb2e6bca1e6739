# Runs a node or server in a Landlock domain, apart from all else that its user owns. See landlock(7) and docs/setup/installing.md.
#
#   perl keep-apart.pl HOME[:HOME...] JAVA ARGUMENT...
#
# In the homes, it reads only what is its own, and writes only below its subdirectories. Commands follow the settings at the top of its
# directory, and any link, so it can make neither. The kernel also closes every process outside the domain to it.
# A domain must be entered before Java starts its threads. This needs only perl-base, which every Debian host has.
use strict;
use warnings;
use Cwd 'realpath';

use constant { CREATE_RULESET => 444, ADD_RULE => 445, RESTRICT_SELF => 446, ASK_VERSION => 1, PATH_BENEATH => 1, O_PATH => 0x200000 };
use constant { WRITE => 1 << 1, READ => 1 << 2, REMOVE => 1 << 4 | 1 << 5, MAKE => 1 << 7 | 1 << 8 | 1 << 9, MOVE => 1 << 13 };
use constant { MAKE_PIPE => 1 << 10, MAKE_LINK => 1 << 12, USE => WRITE | READ | REMOVE | MAKE | MOVE };
use constant { MAX_BYTES => 8 * 1024 * 1024 + 1, RECORDS_AHEAD => 16 };

my ($homes, $java, @arguments) = @ARGV;
my @homes = map { real($_) } split /:/, $homes;
# A node's directory may be a link to another disk.
my @closed = (@homes, map { real($_) } grep { -f "$_/node.conf" } map { entries($_) } @homes);
my $version = syscall CREATE_RULESET, 0, 0, ASK_VERSION;
my $truncate = $version >= 3 ? 1 << 14 : 0;
my $ruleset;

sub real { return grep { defined && -e } realpath($_[0]) }
sub parent { return $_[0] =~ s{/[^/]*$}{}r }
sub is_within { my ($path, @folders) = @_; return scalar grep { index("$path/", "$_/") == 0 } @folders }

sub entries {
  my ($folder) = @_;
  opendir my $list, "$folder/" or return;
  return map { "$folder/$_" } sort grep { !/^\.\.?\z/ } readdir $list;
}

sub text {
  my $text = '';
  if (open my $file, '<', $_[0]) { read $file, $text, MAX_BYTES }
  return $text;
}

sub save {
  my ($path, $text) = @_;
  open my $file, '>', "$path.new" or return;
  print {$file} $text and close $file and rename "$path.new", $path;
}

sub random_base64 {
  my ($source, $bytes);
  open $source, '<:raw', '/dev/urandom' and read($source, $bytes, $_[0]) == $_[0] or die "countersign: cannot read /dev/urandom: $!\n";
  return join '', ('A' .. 'Z', 'a' .. 'z', 0 .. 9, '+', '/')[map { $_ % 64 } unpack 'C*', $bytes];
}

sub option { return join("\0", @arguments) =~ /\0\Q$_[0]\E[\0=]([^\0]+)/ ? $1 : undef }

sub allow {
  my ($rights, @paths) = @_;
  $rights |= $truncate if $rights & WRITE;
  for my $path (grep { !-l } @paths) {
    sysopen my $handle, $path, O_PATH or next;
    my $rule = pack 'Ql', -d $handle ? $rights : $rights & (READ | WRITE | $truncate), fileno $handle;
    syscall(ADD_RULE, $ruleset, PATH_BENEATH, $rule, 0) == 0 or warn "countersign: this unit cannot use $path: $!\n";
  }
}

# Landlock has no rule that denies. Outside the homes, the unit's other settings decide.
sub allow_outside_homes {
  for my $path (grep { !is_within($_, @closed) } entries($_[0])) {
    (grep { is_within($_, $path) } @closed) ? allow_outside_homes($path) : allow(USE, $path);
  }
}

sub has_parties { return $_[0] =~ m{/(rings|joining)(/|$)} || -e "$_[0]/rings" || grep { $_ eq $_[0] } @closed }

# What the operator's settings name elsewhere in a home. A rule for a file ends when it is replaced, so its directory is preferred.
sub allow_named {
  for my $path (grep { is_within($_, @closed) } map { real($_) } @_) {
    if (!-d $path) { allow(READ, has_parties(parent($path)) ? $path : parent($path)) }
    elsif (!has_parties($path)) { allow(USE, $path) }
  }
}

sub allow_node {
  my ($own, $conf) = @_;
  my $settings = join("\n", map { text($_) } $conf, "$own/notify.conf") =~ s{^\s*(#|//).*}{}mgr;
  my $values = sub { map { m{^/} ? $_ : "$own/$_" } $settings =~ /\b$_[0]"?\s*[=:]\s*"?([^\s",}]+)/g };
  my ($role) = ($settings =~ /\brole"?\s*[=:]\s*"?([a-z-]+)/, '');
  # What the node would create at the top of its directory.
  mkdir "$own/$_" for qw(records run);
  if ($role eq 'agents') {
    mkdir for $values->('folder');
  } elsif ($role eq 'device') {
    mkdir "$own/ca-copies";
    # Its guard must be able to destroy these.
    allow(WRITE, $values->('(?:passphrase-file|agreement)'));
    allow(REMOVE, $own);
  } elsif ($role eq 'coordinator') {
    save("$own/webhook.secret", 'whsec_' . random_base64(44) . "\n") unless -s "$own/webhook.secret";
  } elsif ($role eq 'heartbeat') {
    save("$own/counters", "0\n") unless -s "$own/counters";
    allow(WRITE, "$own/counters");
  }
  allow(READ, $own, real("$own/../../software"));
  allow(USE, grep { -d } entries($own));
  allow_named(map { m{^/} ? $_ : "$own/$_" } $settings =~ m{["=:\s]((?:\.\.)?/[^\s",&\}]+)}g);
  # The generator lists the files of the node's token.
  allow_named(split /:/, $ENV{COUNTERSIGN_TOKEN_PATHS} // '');
  allow(READ, "$homes[0]/.postgresql") if $settings =~ /jdbc:/;
  relay_records($own) if $role =~ /^(heartbeat|satellite)$/ && parent($own) =~ m{/nodes$};
}

# These roles take records from their neighbours, which may be installed or restored after the rules are made. So a process outside
# the domain copies the next records to run/neighbours, where the node verifies them.
sub relay_records {
  my ($own) = @_;
  my ($node, $next) = ($$, 1);
  my $record = sub { sprintf '%s/records/%06d.jws', @_ };
  return if fork // die "countersign: cannot start a process: $!\n";
  $0 = 'countersign: relays records';
  while (getppid == $node) {
    $next++ while -e $record->($own, $next);
    for my $neighbour (entries(parent($own))) {
      my $copy = "$own/run/neighbours" . substr $neighbour, length parent($own);
      unlink grep { $_ lt $record->($copy, $next) } entries("$copy/records");
      for my $number ($next .. $next + RECORDS_AHEAD) {
        last unless -f $record->($neighbour, $number);
        mkdir for parent($copy), $copy, "$copy/records";
        my $text = text($record->($neighbour, $number));
        save($record->($copy, $number), $text) if $text ne text($record->($copy, $number));
      }
    }
    sleep 1;
  }
  exit;
}

sub allow_server {
  my ($server) = @_;
  my ($home) = real(option('--home') // $ENV{COUNTERSIGN_HOME}) or return;
  my $ring = option('--ring') // $ENV{COUNTERSIGN_RING};
  my %state = (acme => 'acme', ca => 'published');
  my $state = delete $state{$server};
  my $foreign = join '|', values %state;
  for my $folder (defined $ring ? "$home/rings/$ring" : entries("$home/rings")) {
    my ($own) = map { real($_) } grep { m{/client(-[^/]+)?$} } entries($folder) or next;
    mkdir "$own/$_" for qw(records requests), $state // ();
    allow(-d $_ ? USE : READ, $_) for grep { !m{/($foreign)$} } entries($own);
    # Of the servers that may share a requester, only this one keeps secrets in its directory.
    allow(READ, $own) if $server eq 'acme';
  }
  if ($server eq 'console') {
    mkdir "$home/connections";
    allow(USE, "$home/connections");
  }
  my @named = map { m{(?:^|=)(/[^&]+)}g } @arguments;
  allow_named(@named);
  # It reads a renewed certificate while it runs, also from the top of a home that holds no other.
  allow(READ, $home) if $server eq 'acme' && $home ne $homes[0] && (grep { parent($_) eq $home } @named) && !grep { -e "$_/rings" } entries($home);
  allow(READ, "$homes[0]/.postgresql") if grep { /jdbc:/ } @arguments;
}

# Version 1 would forbid moving a file to another directory.
if ($version < 2) {
  warn "countersign: this unit can read the secrets of the others: keeping them apart needs Landlock, of Linux 5.19 or later\n";
} else {
  my $handled = pack 'Q', USE | $truncate | MAKE_PIPE | MAKE_LINK;
  ($ruleset = syscall CREATE_RULESET, $handled, length $handled, 0) >= 0 or die "countersign: Landlock makes no rules: $!\n";
  my $mask = umask 077;
  allow_outside_homes('');
  if ("@arguments" =~ /\.Main serve (\S+)/) { allow_server("$1") }
  elsif (my $conf = option('--conf')) { allow_node($_, $conf) for real(parent($conf)) }
  umask $mask;
  if (syscall(RESTRICT_SELF, $ruleset, 0) == 0) { unshift @arguments, "-Dcountersign.apart=$homes" }
  else { warn "countersign: this unit can read the secrets of the others: keeping them apart needs NoNewPrivileges=yes ($!)\n" }
}
exec {$java} $java, @arguments or die "countersign: cannot run $java: $!\n";
