package dev.understudy.server.http;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;

/** Carries messages between two processes that run the same program. One thread receives, any may send; both block. */
final class MessageStream {
    /** In place of the filter that a server in a group has for the whole process, which takes none of our classes. */
    private static final ObjectInputFilter FILTER = ObjectInputFilter.Config.createFilter("java.base/*;dev.understudy.**;!*");

    private final InputStream source;
    private final Writer writer;
    private Reader reader;

    MessageStream(InputStream in, OutputStream out) throws IOException {
        source = new BufferedInputStream(in);
        writer = new Writer(new BufferedOutputStream(out));
    }

    synchronized void send(ProcessMessage message) throws IOException {
        writer.writeObject(message);
        writer.reset();
        writer.flush();
    }

    /** @throws java.io.EOFException when the other process has ended */
    ProcessMessage receive() throws IOException {
        if (reader == null) {
            reader = new Reader(source);
        }
        try {
            return (ProcessMessage) reader.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
    }

    /** Paths are no objects that can be written; files are. */
    private static final class Writer extends ObjectOutputStream {
        Writer(OutputStream out) throws IOException {
            super(out);
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) {
            return object instanceof Path path ? path.toFile() : object;
        }
    }

    private static final class Reader extends ObjectInputStream {
        Reader(InputStream in) throws IOException {
            super(in);
            setObjectInputFilter(FILTER);
            enableResolveObject(true);
        }

        @Override
        protected Object resolveObject(Object object) {
            return object instanceof File file ? file.toPath() : object;
        }
    }
}
