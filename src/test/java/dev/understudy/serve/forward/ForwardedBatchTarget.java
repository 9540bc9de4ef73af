package dev.understudy.serve.forward;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import java.util.List;

/** The transactions that a member forwards to the leader. */
public final class ForwardedBatchTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        return List.of(Inputs.json("{'from':'a','origin':'o','term':3,'all':[[1,['lock'],{'id':0,'method':'transact','params':['db']}],[2]],'later':{}}"));
    }

    @Override
    public boolean accepts(byte[] input) {
        ForwardedBatch batch;
        try {
            batch = ForwardedBatch.read(new JsonReader(input));
        } catch (JsonException refused) {
            return false;
        }
        if (batch == null) {
            return false;
        }
        // The leader must not meet bad JSON after it has taken the first transactions.
        JsonReader all = batch.transactions();
        for (all.beginArray(); all.nextElement(); ) {
            for (all.beginArray(); all.nextElement(); ) {
                ForwardMessage.raw(all);
            }
        }
        return true;
    }
}
