package dev.understudy.support.pair;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The programs of a product.
 *
 * @param name what tables call it
 * @param server the server's executable
 * @param tool that which makes database files
 * @param isOurs whether it knows more than Open vSwitch's
 */
public record Product(String name, Path server, Path tool, boolean isOurs) {
    /** Those of this checkout, which is the working directory. */
    public static final Product OURS = new Product("ours", Path.of("appliance/bin/ovsdb-server").toAbsolutePath(),
            Path.of("appliance/bin/ovsdb-tool").toAbsolutePath(), true);
    /** Those of Debian. */
    public static final Product PEER = new Product("peer", Path.of("/usr/sbin/ovsdb-server"), Path.of("/usr/bin/ovsdb-tool"), false);

    /** Another build in the place of this one, of whichever product: ours has its tool and its launcher beside the server. */
    public Product at(Path otherServer) {
        Path otherTool = otherServer.resolveSibling("ovsdb-tool");
        return new Product(name, otherServer, Files.exists(otherTool) ? otherTool : tool, Files.exists(otherServer.resolveSibling("launcher.sh")));
    }
}
