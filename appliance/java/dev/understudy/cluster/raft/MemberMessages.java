package dev.understudy.cluster.raft;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.ClientMessageEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StaleReadRequestTypeProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings messages to other members, in any order. They have the form that Ratis has for questions to one member alone. Any thread may call. */
final class MemberMessages {
    /** How many messages are on their way to one member; the others wait. */
    private static final int UNDERWAY_LIMIT_MESSAGES = 4;
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final RaftGroupId group;
    private final RatisTransport transport;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final Map<String, Backlog> backlogs = new ConcurrentHashMap<>();
    private volatile BacklogThreshold threshold = BacklogThreshold.DEFAULT;

    private record Question(long term, byte[] message, CompletableFuture<byte[]> answer) {}

    MemberMessages(RaftGroupId group, RatisTransport transport) {
        this.group = group;
        this.transport = transport;
    }

    /** What each request begins with that is not Ratis' own. */
    static RaftRpcRequestProto.Builder header(ClientId client, RaftGroupId group, String target) {
        return RaftRpcRequestProto.newBuilder().setRequestorId(client.toByteString()).setReplyId(ByteString.copyFromUtf8(target))
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group));
    }

    void setThreshold(BacklogThreshold next) {
        threshold = next;
    }

    /** Sends a message that is valid up to a term. Fails when the server does not answer in time, or when too much waits for it. */
    CompletableFuture<byte[]> ask(String target, long term, byte[] message) {
        Question question = new Question(term, message, new CompletableFuture<>());
        List<Question> dropped = backlogs.computeIfAbsent(target, Backlog::new).add(question);
        dropped.forEach(one -> one.answer.completeExceptionally(new IOException("send backlog limit exceeded for " + target)));
        return question.answer;
    }

    static RaftClientRequestProto request(RaftRpcRequestProto.Builder header, byte[] message) {
        return RaftClientRequestProto.newBuilder().setRpcRequest(header).setStaleRead(StaleReadRequestTypeProto.getDefaultInstance())
                .setMessage(ClientMessageEntryProto.newBuilder().setContent(UnsafeByteOperations.unsafeWrap(message))).build();
    }

    static byte[] answer(byte[] text) throws IOException {
        RaftClientReplyProto reply = RaftClientReplyProto.parseFrom(text);
        if (!reply.getRpcReply().getSuccess()) {
            throw new IOException("refused");
        }
        return reply.getMessage().getContent().toByteArray();
    }

    private byte[] call(String target, Question question) throws IOException {
        return answer(transport.message(target, question.term, request(header(client, group, target).setCallId(calls.incrementAndGet()), question.message)));
    }

    /** What waits to be sent to one member. */
    private final class Backlog {
        private final String target;
        private final Queue<Question> waiting = new ArrayDeque<>();
        private long bytes;
        private int senders;

        Backlog(String target) {
            this.target = target;
        }

        /** Returns what is given up. */
        synchronized List<Question> add(Question question) {
            if (senders < UNDERWAY_LIMIT_MESSAGES) {
                senders++;
                transport.threads().execute(() -> send(question));
                return List.of();
            }
            waiting.add(question);
            bytes += question.message.length;
            if (!threshold.isExceeded(senders + waiting.size(), bytes)) {
                return List.of();
            }
            LOG.warn("server {} is not keeping up: send backlog limit exceeded, dropping {} messages ({} bytes); check that member and the network",
                    Member.shortName(target), waiting.size(), bytes);
            return takeAll();
        }

        private synchronized List<Question> takeAll() {
            List<Question> all = List.copyOf(waiting);
            waiting.clear();
            bytes = 0;
            return all;
        }

        private synchronized Question next() {
            Question question = waiting.poll();
            if (question == null) {
                senders--;
            } else {
                bytes -= question.message.length;
            }
            return question;
        }

        private void send(Question first) {
            for (Question question = first; question != null; question = next()) {
                try {
                    question.answer.complete(call(target, question));
                } catch (IOException | RuntimeException e) {
                    // Each of the others would wait as long again.
                    takeAll().forEach(other -> other.answer.completeExceptionally(e));
                    question.answer.completeExceptionally(e);
                }
            }
        }
    }
}
