package dev.understudy.fuzz;

import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Parses the input as a remote and as the members of a group. Nothing is resolved or opened. */
final class RemoteTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return Inputs.texts("tcp:192.0.2.1:6640", "ssl:[2001:db8::1%1]:6640", "tcp:nb.example", "ptcp:", "pssl:6641:[::1]", "unix:a.sock", "punix:/a.sock",
                "pfd:3", "a=192.0.2.1:6650, b=[2001:db8::1]:6650");
    }

    @Override
    public boolean accepts(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        boolean isRemote = isRemote(text);
        try {
            return !MemberAddress.parse(text).isEmpty();
        } catch (GroupException refused) {
            return isRemote;
        }
    }

    private static boolean isRemote(String text) {
        try {
            return Remote.parse(text, Path.of("run")).text().equals(text);
        } catch (MalformedRemoteException refused) {
            return false;
        }
    }
}
