package dev.understudy.net.rpc;

import dev.understudy.net.tls.TlsEngines;
import dev.understudy.net.tls.TlsProperties;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;

/** What calls and answers have in common that go over gRPC, as Ratis has it. */
public final class Grpc {
    private Grpc() {}

    /** TLS is the JDK's: the native library would be unpacked to a temporary directory. */
    public static GrpcTlsConfig.Builder tls(String name, Credentials credentials) {
        TlsProperties.set();
        return GrpcTlsConfig.newBuilder().setName(name).setKeyManager(credentials.key()).setTrustManager(credentials.trust()).setMutualTls(true)
                .setSslProvider(SslProvider.JDK);
    }

    /**
     * Identifies the current TLS files, or is null without any. gRPC hides its connections from the revocation check, so they must all be made again when
     * this changes.
     */
    static TlsEngines engines(Credentials credentials) {
        try {
            return credentials == null ? null : credentials.engines().get();
        } catch (IOException unusable) {
            return null;
        }
    }

    static EventLoopGroup newLoop() {
        QuietGrpc.settle();
        return new NioEventLoopGroup(1, new DefaultThreadFactory("raft-grpc", true));
    }

    /** On the wire a method with one request is a stream like the others. */
    static MethodDescriptor<byte[], byte[]> method(Call call) {
        return MethodDescriptor.newBuilder(new Bytes(), new Bytes()).setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(call.grpcMethod()).build();
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
