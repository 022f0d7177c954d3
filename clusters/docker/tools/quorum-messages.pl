# Shows and controls every message that the other servers exchange with this one on ports 2888 and 3888.
#
#     perl quorum-messages.pl OWN-NUMBER OWN-ADDRESS ADDRESS=NUMBER...
#
# iptables redirects what arrives for the two ports to 12888 and 13888, where this process accepts it. It knows the peer
# by its source address, connects to the server itself, and passes everything on. A connection carries both directions,
# so each message is seen once: where its connection was accepted.
#
# Standard output: one line per message, in batches; see clusters/interposer/message-line.ts for the format.
# Standard input: commands. A table of rules replaces the previous one, and the first rule that matches wins:
#
#     rules ID                          begins a table
#     FROM TO PORT TYPES ZXID ACTION    servers by number or *; types A,B or *; a zxid in hex or *; hold, drop, cut or pass
#     end                               puts it in force, and answers "rules ID"
#     step FROM TO PORT N               if these links hold a message, lets N through regardless of the rules
#
# When standard input ends, the rules are dropped and everything passes unrecorded, so the ensemble outlives its observer.
#
# Uses only Debian's perl-base, which lacks Time::HiRes; hence the system call.
use strict;
use warnings;
use Config;
use Errno qw(EAGAIN EINTR EINPROGRESS);
use Fcntl;
use Socket;

use constant { CLOCK_MONOTONIC => 1, IPPROTO_TCP => 6, TCP_NODELAY => 1 };
use constant { CHUNK => 65_536, UNSENT_MAX => 4 << 20, BATCH_BYTES => 32_768, BATCH_SECONDS => 0.02 };
# A greater length is invalid: the stream is not understood, and passes undecoded.
use constant PACKET_MAX => 64 << 20;
# The marker that ends a snapshot's stream, preceded by its length.
use constant SNAPSHOT_END => "\0\0\0\nBenWasHere";

my ($own, $own_address, @peers) = @ARGV;
defined $own_address or die "usage: quorum-messages.pl OWN-NUMBER OWN-ADDRESS ADDRESS=NUMBER...\n";
my %number_of = map { /^([\d.]+)=(\d+)$/ ? ($1 => $2) : die "expected ADDRESS=NUMBER, found '$_'\n" } @peers;

my ($architecture) = $Config{archname} =~ /^([^-]+)/;
my $clock_gettime = { x86_64 => 228, aarch64 => 113, riscv64 => 113, ppc64le => 246, s390x => 260 }->{$architecture}
    // die "the number of clock_gettime on $architecture is not known here\n";

my $time = "\0" x 16;

sub now {
    syscall($clock_gettime, CLOCK_MONOTONIC, $time);
    my ($seconds, $nanoseconds) = unpack("q2", $time);
    return $seconds + $nanoseconds / 1e9;
}

my %packet = (
    1 => "REQUEST", 2 => "PROPOSAL", 3 => "ACK", 4 => "COMMIT", 5 => "PING", 6 => "REVALIDATE", 7 => "SYNC", 8 => "INFORM",
    9 => "COMMITANDACTIVATE", 10 => "NEWLEADER", 11 => "FOLLOWERINFO", 12 => "UPTODATE", 13 => "DIFF", 14 => "TRUNC",
    15 => "SNAP", 16 => "OBSERVERINFO", 17 => "LEADERINFO", 18 => "ACKEPOCH", 19 => "INFORMANDACTIVATE",
);
my @state = qw(LOOKING FOLLOWING LEADING OBSERVING);

my $now = now();
my ($batch, $batch_since) = ("", 0);
my $watched = 1;
my $urgent = 0;    # something happened that the controller may wait for
my @rules;

sub note {
    return unless $watched;
    $batch_since = $now if $batch eq "";
    $batch .= $_[0];
}

sub flush {
    my $sent = 0;
    while ($sent < length $batch) {
        my $count = syswrite(STDOUT, $batch, length($batch) - $sent, $sent);
        if (defined $count) { $sent += $count }
        elsif ($! != EINTR) { return unwatched() }
    }
    $batch = "";
}

sub unwatched {
    $watched = 0;
    $batch = "";
    @rules = ();
    release($_) for flows();
}

# --- rules ---------------------------------------------------------------------------------------------------------

my (@coming, $coming_id);

# The action for a message; "pass" by default.
sub action_for {
    my ($flow, $type, $zxid) = @_;
    for my $rule (@rules) {
        my ($from, $to, $port, $types, $wanted, $action) = @$rule;
        next if $from ne "*" && $from != $flow->{from} || $to ne "*" && $to != $flow->{to};
        next if $port ne "*" && $port != $flow->{port} || $types && !$types->{$type};
        next if $wanted ne "*" && $wanted ne $zxid;
        return $action;
    }
    return "pass";
}

sub command {
    my @words = split / /, $_[0];
    return unless @words;
    if ($words[0] eq "rules") { ($coming_id, @coming) = ($words[1]) }
    elsif ($words[0] eq "end") {
        @rules = @coming;
        note("rules $coming_id\n");
        $urgent = 1;
        # A connection on which every message is cut ends at once.
        for my $flow (flows()) { end($flow, "cut") if $flow->{other} && action_for($flow, "", "") eq "cut" }
        release($_) for flows();
    }
    elsif ($words[0] eq "step") {
        my (undef, $from, $to, $port, $count) = @words;
        for my $flow (flows()) {
            next if $from ne "*" && $from != $flow->{from} || $to ne "*" && $to != $flow->{to};
            next if $port ne "*" && $port != $flow->{port} || !$flow->{held};
            $flow->{steps} += $count;
            release($flow);
        }
    }
    else {
        my ($from, $to, $port, $types, $zxid, $action) = @words;
        push @coming, [ $from, $to, $port, $types eq "*" ? undef : { map { $_ => 1 } split /,/, $types }, $zxid, $action ];
    }
}

# --- connections ---------------------------------------------------------------------------------------------------

# A flow is one direction of a connection: { in, out (sockets), from, to, port, decode, buffer (received, not yet decoded),
# unsent (on its way), held, steps, raw (not decoded any more) }. Flows are keyed by their socket numbers.
my (%by_in, %by_out);
my $links = 0;

sub flows { return values %by_in }

sub listener {
    my ($port) = @_;
    socket(my $socket, PF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
    setsockopt($socket, SOL_SOCKET, SO_REUSEADDR, 1);
    bind($socket, pack_sockaddr_in($port, INADDR_ANY)) or die "port $port: $!\n";
    listen($socket, 64) or die "listen: $!\n";
    return $socket;
}

sub unblock {
    my ($socket) = @_;
    fcntl($socket, F_SETFL, O_NONBLOCK | fcntl($socket, F_GETFL, 0)) or die "fcntl: $!\n";
    setsockopt($socket, IPPROTO_TCP, TCP_NODELAY, 1);
}

sub accept_from {
    my ($listener, $port) = @_;
    my $address = accept(my $peer, $listener) or return;
    my ($from_port, $from_address) = unpack_sockaddr_in($address);
    my $from = $number_of{ inet_ntoa($from_address) } // 0;
    # Connects from the server's own address to itself, so the redirect rule never applies.
    socket(my $server, PF_INET, SOCK_STREAM, 0) or return reset_connection($peer);
    connect($server, pack_sockaddr_in($port, inet_aton($own_address))) or return reset_connection($peer);
    unblock($_) for $peer, $server;
    my $link = "$own." . ++$links;
    my %common = (port => $port, link => $link, unsent => "", buffer => "", steps => 0, skip => 0, held => 0, count => 0);
    my $election = $port == 3888;
    my $there = { %common, in => $peer, out => $server, from => $from, to => $own,
        decode => $election ? \&decode_greeting : \&decode_packets };
    my $back = { %common, in => $server, out => $peer, from => $own, to => $from,
        decode => $election ? \&decode_notifications : \&decode_packets };
    ($there->{other}, $back->{other}) = ($back, $there);
    for my $flow ($there, $back) {
        $by_in{ fileno $flow->{in} } = $flow;
        $by_out{ fileno $flow->{out} } = $flow;
    }
    note(sprintf "%.3f open %d>%d %d %s\n", 1000 * $now, $from, $own, $port, $link);
}

sub reset_connection {
    my ($socket) = @_;
    setsockopt($socket, SOL_SOCKET, SO_LINGER, pack("ii", 1, 0));
    close $socket;
}

# Ends a connection. A reset reaches both ends even if a packet filter swallows an orderly close.
sub end {
    my ($flow, $reason) = @_;
    return unless delete $by_in{ fileno $flow->{in} };
    my $other = $flow->{other};
    delete $by_out{ fileno $flow->{out} };
    delete $by_in{ fileno $other->{in} };
    delete $by_out{ fileno $other->{out} };
    note(sprintf "%.3f %s %d>%d %d %s\n", 1000 * $now, $reason, $flow->{from}, $flow->{to}, $flow->{port}, $flow->{link});
    $urgent = 1;
    reset_connection($_) for $flow->{in}, $flow->{out};
    delete $flow->{other};
    delete $other->{other};
}

sub receive {
    my ($flow) = @_;
    my $count = sysread($flow->{in}, my $bytes, CHUNK);
    return if !defined $count && ($! == EAGAIN || $! == EINTR);
    # Taken after the message arrives and before it is forwarded, so timestamps follow causal order across all servers.
    $now = now();
    # Data in transit arrives before the close. Held data is lost, as when a machine dies along with its network.
    if (!$count) { $flow->{ended} = 1; return $flow->{held} ? end($flow, "close") : finish($flow) }
    $flow->{buffer} .= $bytes;
    release($flow);
}

sub finish {
    my ($flow) = @_;
    end($flow, "close") if $flow->{unsent} eq "" && !$flow->{held};
}

# Forwards every message that may pass.
sub release {
    my ($flow) = @_;
    $flow->{decode}->($flow) unless $flow->{raw};
    if ($flow->{raw}) { $flow->{unsent} .= $flow->{buffer}; $flow->{buffer} = "" }
    transmit($flow) if $flow->{unsent} ne "" && $flow->{other};
    finish($flow) if $flow->{ended} && $flow->{other};
}

sub transmit {
    my ($flow) = @_;
    my $count = syswrite($flow->{out}, $flow->{unsent});
    if (defined $count) { substr($flow->{unsent}, 0, $count, "") }
    elsif ($! != EAGAIN && $! != EINTR) { end($flow, "close") }
}

# Handles one message of $length bytes at the buffer's head. True if it passed or was dropped; false if it is held or the
# connection is cut.
sub decide {
    my ($flow, $length, $type, $zxid, $more) = @_;
    my $action = @rules ? action_for($flow, $type, $zxid) : "pass";
    if ($action eq "hold" && $flow->{steps} > 0) { $flow->{steps}--; $action = "pass" }
    if ($action eq "hold") {
        return 0 if $flow->{held};
        $flow->{held} = 1;
        $urgent = 1;
    }
    my $number = $flow->{count} + 1;
    note(sprintf "%.3f %s %d>%d %d %s %d %s %s%s\n", 1000 * $now, $action, $flow->{from}, $flow->{to}, $flow->{port},
        $flow->{link}, $number, $type, $zxid, $more);
    return 0 if $action eq "hold";
    if ($action eq "cut") { end($flow, "cut"); return 0 }
    $urgent = 1 if @rules;
    $flow->{held} = 0;
    $flow->{count} = $number;
    if ($action eq "drop") { substr($flow->{buffer}, 0, $length, "") }
    else { $flow->{unsent} .= substr($flow->{buffer}, 0, $length, "") }
    return 1;
}

sub not_understood {
    my ($flow, $what) = @_;
    $flow->{raw} = 1;
    note(sprintf "%.3f undecoded %d>%d %d %s %s\n", 1000 * $now, $flow->{from}, $flow->{to}, $flow->{port}, $flow->{link}, $what);
}

# --- port 2888: QuorumPacket {int type; long zxid; buffer data; vector<Id> authinfo} ----------------------------------

sub decode_packets {
    my ($flow) = @_;
    while (length $flow->{buffer} >= 20) {
        return unless $flow->{other};
        if ($flow->{snapshot}) { pass_snapshot($flow) or return; next }
        my ($type, $high, $low, $size) = unpack("N N N l>", $flow->{buffer});
        my $name = $packet{$type};
        return not_understood($flow, "type-$type") if !defined $name || $size > PACKET_MAX;
        $size = 0 if $size < 0;
        my $length = 20 + $size;
        return if length $flow->{buffer} < $length;
        my $ids = unpack("l>", substr($flow->{buffer}, 16 + $size, 4));
        for (1 .. 2 * ($ids > 0 ? $ids : 0)) {
            return if length $flow->{buffer} < $length + 4;
            $length += 4 + unpack("N", substr($flow->{buffer}, $length, 4));
            return not_understood($flow, "authinfo") if $length > PACKET_MAX;
        }
        return if length $flow->{buffer} < $length;
        my $zxid = $high ? sprintf("%x%08x", $high, $low) : sprintf("%x", $low);
        decide($flow, $length, $name, $zxid, $size ? details($type, substr($flow->{buffer}, 16, $size)) : "") or return;
        $flow->{snapshot} = 1 if $type == 15;
    }
}

# The part of a packet's data that a reader needs to follow the protocol.
sub details {
    my ($type, $data) = @_;
    # TxnHeader {long clientId; int cxid; long zxid; long time; int type}.
    return sprintf(" session=%s cxid=%d op=%d", unpack("H16", $data), unpack("x8 l> x16 l>", $data))
        if ($type == 2 || $type == 8) && length $data >= 32;
    return sprintf(" session=%s cxid=%d op=%d", unpack("H16", $data), unpack("x8 l> l>", $data))
        if $type == 1 && length $data >= 16;
    return " epoch=" . unpack("l>", $data) if $type == 18 && length $data >= 4;
    return " server=" . unpack("x4 N", $data) if ($type == 11 || $type == 16) && length $data >= 8;
    return "";
}

# A snapshot's stream has no framing: it ends with a marker.
sub pass_snapshot {
    my ($flow) = @_;
    my $at = index($flow->{buffer}, SNAPSHOT_END);
    my $length = $at < 0 ? length($flow->{buffer}) - length(SNAPSHOT_END) + 1 : $at + length SNAPSHOT_END;
    return 0 if $length <= 0;
    $flow->{unsent} .= substr($flow->{buffer}, 0, $length, "");
    return 0 if $at < 0;
    $flow->{snapshot} = 0;
    return 1;
}

# --- port 3888: the caller's greeting, then length-prefixed notifications ---------------------------------------------

sub decode_greeting {
    my ($flow) = @_;
    return if length $flow->{buffer} < 8;
    my $first = unpack("q>", $flow->{buffer});
    my $length = 8;
    # 3.4 sends only its number.
    if ($first < 0) {
        return if length $flow->{buffer} < 20;
        $length = 20 + unpack("x16 N", $flow->{buffer});
        return not_understood($flow, "greeting") if $length > 65_536;
        return if length $flow->{buffer} < $length;
    }
    decide($flow, $length, "GREETING", 0, " server=" . ($first < 0 ? unpack("x8 q>", $flow->{buffer}) : $first)) or return;
    $flow->{decode} = \&decode_notifications;
    decode_notifications($flow);
}

sub decode_notifications {
    my ($flow) = @_;
    while (length $flow->{buffer} >= 4) {
        return unless $flow->{other};
        my $size = unpack("N", $flow->{buffer});
        return not_understood($flow, "notification") if $size < 1 || $size > 524_288;
        return if length $flow->{buffer} < 4 + $size;
        my ($state, $leader, $high, $low, $round, $epoch) = unpack("x4 l> q> N N q> q>", $flow->{buffer});
        my $more = $size < 36 ? "" : sprintf(" state=%s leader=%d round=%d epoch=%d", $state[$state] // $state, $leader, $round, $epoch);
        decide($flow, 4 + $size, "NOTIFICATION", $size < 36 ? 0 : $high ? sprintf("%x%08x", $high, $low) : sprintf("%x", $low), $more) or return;
    }
}

# --- the loop ------------------------------------------------------------------------------------------------------

$SIG{PIPE} = "IGNORE";
my %listeners = map { my $socket = listener(10_000 + $_); fileno($socket) => [ $socket, $_ ] } 2888, 3888;
my $input = "";
note("ready\n");
flush();

# The sockets to wait for, as `select` takes them.
sub awaited {
    my ($readable, $writable) = ("", "");
    vec($readable, 0, 1) = $watched;
    vec($readable, $_, 1) = 1 for keys %listeners;
    for my $flow (flows()) {
        vec($writable, fileno $flow->{out}, 1) = 1 if $flow->{unsent} ne "";
        vec($readable, fileno $flow->{in}, 1) = 1
            if !$flow->{ended} && length $flow->{unsent} < UNSENT_MAX && (!$flow->{held} || length $flow->{buffer} < UNSENT_MAX);
    }
    return ($readable, $writable);
}

# Cached while messages only pass through, which is nearly always.
my @awaited;

while (1) {
    @awaited = awaited() unless @awaited && $watched;
    my ($readable, $writable) = @awaited;
    if (select($readable, $writable, undef, $batch eq "" ? undef : BATCH_SECONDS) < 0) { @awaited = (); next }
    $now = now();
    if (vec($readable, 0, 1)) {
        sysread(STDIN, $input, 65_536, length $input) or unwatched();
        command($1) while $input =~ s/^([^\n]*)\n//;
        @awaited = ();
    }
    for my $number ($writable =~ /[^\0]/ ? keys %by_out : ()) {
        my $flow = $by_out{$number} or next;
        next unless vec($writable, $number, 1);
        transmit($flow);
        finish($flow) if $flow->{ended} && $flow->{other};
        @awaited = ();
    }
    my ($ready, $number) = (unpack("b*", $readable), 0);
    while (($number = index($ready, "1", $number + 1)) > 0) {
        my $flow = $by_in{$number};
        if ($flow) { receive($flow) }
        elsif ($listeners{$number}) { accept_from(@{ $listeners{$number} }) }
        @awaited = () if !$flow || !$flow->{other} || $flow->{ended} || $flow->{held} || $flow->{unsent} ne "";
    }
    flush() if $urgent || length $batch > BATCH_BYTES || $batch ne "" && $now - $batch_since >= BATCH_SECONDS;
    $urgent = 0;
}
