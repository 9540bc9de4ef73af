package dev.understudy.net.wire;

import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** I/O loops that take new connections in turn. A loop's thread starts with its first task. Thread-safe. */
final class LoopGroup {
    /** How long a loop runs tasks before it looks at its sockets again. Netty's default is a second. */
    private static final int TASKS_LIMIT_MS = 1;

    private final IoEventLoopGroup group;
    private final List<IoLoop> loops = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();

    /** @param name begins the names of the threads */
    LoopGroup(int count, String name) {
        this.group = new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory(name, true), EpollIoHandler.newFactory()) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... arguments) {
                return new SingleThreadIoEventLoop(this, executor, handlers, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), TASKS_LIMIT_MS);
            }
        };
        group.forEach(executor -> loops.add(new IoLoop((EventLoop) executor)));
    }

    IoEventLoopGroup netty() {
        return group;
    }

    List<IoLoop> all() {
        return loops;
    }

    int count() {
        return loops.size();
    }

    IoLoop first() {
        return loops.getFirst();
    }

    IoLoop next() {
        return loops.get(Math.floorMod(next.getAndIncrement(), loops.size()));
    }

    /** Submits an action once each loop has run the tasks that wait now, and has read its sockets. */
    void afterPass(Executor where, Runnable action) {
        AtomicInteger left = new AtomicInteger(loops.size());
        for (IoLoop loop : loops) {
            loop.execute(() -> loop.executeInNextPass(() -> {
                if (left.decrementAndGet() == 0) {
                    where.execute(action);
                }
            }));
        }
    }
}
