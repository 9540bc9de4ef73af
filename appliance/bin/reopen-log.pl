# "ovs-appctl [-t TARGET] [-T SECONDS] vlog/reopen" where no JVM can start; launcher.sh decides that. Uses no module, so that a minimal Perl is enough.
my ($AF_UNIX, $SOCK_STREAM) = (1, 1);
my $READ_BYTES = 4096;
my ($EXIT_FAILURE, $EXIT_REFUSED) = (1, 2);

sub fail {
    my ($status, $message) = @_;
    print STDERR "ovs-appctl: $message\n";
    exit $status;
}

sub socket_of {
    my ($target) = @_;
    return $target if $target =~ m{^/};
    my @directories = $ENV{OVS_RUNDIR} ? ($ENV{OVS_RUNDIR}) : ('/var/run/openvswitch', '/run/understudy');
    my ($directory) = ((grep { -e "$_/$target.pid" } @directories), @directories);
    open(my $file, '<', "$directory/$target.pid") or fail($EXIT_FAILURE, "cannot read pidfile \"$directory/$target.pid\" ($!)");
    return sprintf('%s/%s.%d.ctl', $directory, $target, scalar <$file>);
}

my ($target, $timeout_seconds) = ('ovs-vswitchd', $ENV{OVS_CTL_TIMEOUT} || 0);
pop @ARGV;
while (@ARGV) {
    my $word = shift @ARGV;
    if ($word =~ /^(?:-t|--target=?)(.*)/s) {
        $target = length $1 ? $1 : shift @ARGV;
    } elsif ($word =~ /^(?:-T|--timeout=?)(.*)/s) {
        $timeout_seconds = length $1 ? $1 : shift @ARGV;
    } elsif ($word !~ /^(?:--$|-e$|--execute$|-v|--verbose)/) {
        fail($EXIT_FAILURE, "'$word' needs Java, which cannot start here");
    }
}

alarm $timeout_seconds;
my $path = socket_of($target);
my $daemon;
socket($daemon, $AF_UNIX, $SOCK_STREAM, 0) && connect($daemon, pack('S Z*', $AF_UNIX, $path)) or fail($EXIT_FAILURE, "cannot connect to \"$path\" ($!)");
syswrite($daemon, '{"id":0,"method":"vlog/reopen","params":[]}');

# The reply is one flat object, which is complete at the first closing brace outside a string.
my $string = qr/"(?:[^"\\]|\\.)*"/;
my $reply = '';
until ($reply =~ /^\s*\{(?:$string|[^"}])*\}/) {
    sysread($daemon, $reply, $READ_BYTES, length $reply) or fail($EXIT_FAILURE, "$path: transaction error (End of file)");
}
fail($EXIT_REFUSED, "$path: server returned an error: $1") if $reply =~ /"error"\s*:\s*($string)/;
