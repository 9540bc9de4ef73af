package dev.understudy.server.session;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's request that a database be brought under another schema; until it is answered, the client's other requests wait. On the client's I/O loop. */
final class SchemaConversion {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_jsonrpc_server");

    private final Sessions all;
    private final Session session;
    private final Connection connection;

    SchemaConversion(Sessions all, Session session, Connection connection) {
        this.all = all;
        this.session = session;
        this.connection = connection;
    }

    static OvsdbException readOnly(ServedDatabase database) {
        return new OvsdbException(ErrorTag.NOT_ALLOWED, "conversion is not allowed for read-only database " + database.name());
    }

    /** @throws OvsdbException when it cannot even begin */
    void run(JsonRpcMessage request) {
        JsonReader params = request.params();
        ServedDatabase database = session.database(params, request.method());
        if (database.isReserved()) {
            throw readOnly(database);
        }
        DatabaseSchema schema = newSchema(params, request, database);
        session.pause();
        all.means().converter().convert(database, schema, connection::hasEnded).whenComplete((nothing, failure) -> connection.execute(() -> {
            // Who comes after the reply, perhaps because of it, has seen nothing else.
            Consumer<String> unaware = all.unaware();
            session.catchUp();
            if (failure == null) {
                session.replyEmpty(request);
            } else if (cause(failure) instanceof OvsdbException error) {
                session.refuse(request, error);
            } else {
                LOG.error("{}: schema conversion failed with an internal error; please report this bug", database.name(), failure);
                session.refuse(request, new OvsdbException(ErrorTag.INTERNAL_ERROR, failure.toString()));
            }
            all.means().converter().converted(database, unaware);
            session.resume();
        }));
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static DatabaseSchema newSchema(JsonReader params, JsonRpcMessage request, ServedDatabase database) {
        if (!params.nextElement()) {
            throw OvsdbException.syntax(params, request.paramsFrom(), "array expected");
        }
        DatabaseSchema schema = SchemaReader.read(params);
        if (params.nextElement()) {
            throw OvsdbException.syntax(params, request.paramsFrom(), "array expected");
        } else if (!schema.name().equals(database.name())) {
            throw new OvsdbException(ErrorTag.INVALID_PARAMETERS,
                    "new schema name (" + schema.name() + ") does not match database name (" + database.name() + ")");
        }
        return schema;
    }
}
