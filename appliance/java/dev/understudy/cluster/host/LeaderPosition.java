package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Entry;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out how far the leader has come. If the value of {@link ClusterMessage#POSITION} is a number, the leader first commits an entry, which a deposed
 * one cannot. Thread-safe.
 */
record LeaderPosition(ClusterWriter writer, CommitProgress progress, MemberSupervisor supervisor, ClusterAvailability availability) {
    /** As {@link dev.understudy.serve.transact.Copies#catchUp}. */
    CompletableFuture<Void> reach(long reserveMs) {
        Member member = supervisor.member();
        String leader = member == null ? null : member.leader();
        if (leader == null) {
            return CompletableFuture.failedFuture(new IOException("this server is not connected to a cluster leader"));
        }
        CompletableFuture<byte[]> position = leader.equals(member.settings().self()) ? confirmed(reserveMs)
                : member.ask(leader, new JsonWriter().beginObject().name(ClusterMessage.POSITION.word()).value(reserveMs).endObject().toByteArray());
        CompletableFuture<Void> reached = new CompletableFuture<>();
        position.whenComplete((answer, failure) -> {
            if (failure != null || answer.length == 0 || answer[0] == ClusterMessage.NO[0]) {
                reached.completeExceptionally(new IOException("the cluster leader, " + Member.shortName(leader)
                        + (failure != null ? ", does not answer" : ", is not confirmed by a majority")));
            } else {
                writer.run(() -> progress.whenAt(Long.parseLong(new String(answer, StandardCharsets.US_ASCII)), () -> reached.complete(null)));
            }
        });
        return reached;
    }

    /** The reader is at the value of the message. */
    CompletableFuture<byte[]> answer(JsonReader value) {
        return value.peek() == JsonToken.NUMBER ? confirmed(value.readLong()) : CompletableFuture.supplyAsync(this::own, writer::run);
    }

    private byte[] own() {
        return !progress.leads() || !availability.isAvailable() ? ClusterMessage.NO
                : Long.toString(progress.committed().index()).getBytes(StandardCharsets.US_ASCII);
    }

    private CompletableFuture<byte[]> confirmed(long reserveMs) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        writer.execution().whenDecided(reserveMs).thenRun(() -> writer.run(() -> {
            Member member = supervisor.member();
            long entry = member == null || !progress.leads() ? Member.NOT_TAKEN : member.propose(progress.leading(), Entry.barrier().encode());
            awaitCommit(progress.leading(), entry, answer);
        }));
        return answer;
    }

    private void awaitCommit(long term, long entry, CompletableFuture<byte[]> answer) {
        if (entry == Member.NOT_TAKEN || progress.leading() != term) {
            answer.complete(ClusterMessage.NO);
        } else if (availability.index() >= entry) {
            answer.complete(own());
        } else {
            writer.later(() -> awaitCommit(term, entry, answer));
        }
    }
}
