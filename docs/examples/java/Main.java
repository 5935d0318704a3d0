import java.util.List;
import java.util.concurrent.*;

/** Records two clients of a stock of items in history.jsonl. With --faulty, the store hands out too many. */
public class Main {
    /** The result of an operation, and the number of changes so far. */
    record Reply(Object out, long version) {}

    /** Stands in for the system under test. */
    static class Store {
        private final boolean faulty;
        private long items;
        private long version;

        Store(boolean faulty) {
            this.faulty = faulty;
        }

        synchronized Reply send(String f, int amount) {
            if (f.equals("count")) return new Reply(items, version);
            if (f.equals("take") && items < (faulty ? 1 : amount)) return new Reply(false, version);
            items += f.equals("add") ? amount : -amount;
            version++;
            return new Reply(f.equals("add") ? null : true, version);
        }
    }

    static void request(Recorder.Client client, Store store, String f, int amount, boolean timesOut) throws Exception {
        try {
            client.hinted(f, null, amount, hints -> {
                Reply reply = store.send(f, amount);
                hints.put("version", reply.version());
                if (timesOut) throw new TimeoutException("the store named a version, but never confirmed it");
                return reply.out();
            });
        } catch (TimeoutException recorded) {
            // Catch errors outside the operation, so that the recorder sees them.
        }
    }

    static Void work(Recorder.Client client, Store store) throws Exception {
        for (int turn = 0; turn < 10; turn++) {
            request(client, store, "add", 2, turn == 7);
            request(client, store, "take", 5, false);
            request(client, store, "count", 0, false);
        }
        return null;
    }

    public static void main(String[] args) throws Exception {
        var history = new Recorder("history.jsonl", "program:stock");
        var store = new Store(List.of(args).contains("--faulty"));
        var bob = new FutureTask<>(() -> work(history.new Client("bob"), store));
        new Thread(bob).start();
        work(history.new Client("ann"), store);
        bob.get();
    }
}
