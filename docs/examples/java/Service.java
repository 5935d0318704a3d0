import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.util.*;

/**
 * Turns a function of a service's keys into a model program for Pinyon. Library.java is an example.
 *
 * The function stops at each key that Pinyon has not sent yet, and runs again from the start once that key has arrived.
 * So it must change nothing but the keys.
 */
public final class Service {
    /** Reads and changes the keys, and returns the result of the call. */
    public interface Model {
        /** The call has "f", "in" and "key". Without "applies", it also has "out" if a result was recorded. */
        Object apply(Keys db, Map<String, Object> call) throws Exception;
    }

    private static final Error INTERRUPT = new Error("a key has not arrived");

    /** The keys as one call sees them. Changing a list or a map in place changes its key, and null deletes a key. */
    public static final class Keys {
        private final Map<String, Object> values;
        private final boolean hasAll;
        private final Set<String> written = new HashSet<>();
        private Object need;
        private final List<Integer> choices; // what choose must return at first
        private final List<Integer> chosen = new ArrayList<>();
        private final List<List<Integer>> otherChoices = new ArrayList<>();

        private Keys(Map<?, ?> state, boolean hasAll, List<Integer> choices) {
            this.values = Json.copy(state);
            this.hasAll = hasAll;
            this.choices = choices;
        }

        private void ask(Object keys) {
            if (hasAll) return;
            if (need == null) need = keys; // The reply is made from this, even if the model catches the error.
            throw INTERRUPT;
        }

        /** Asks for several keys at once, which is faster than one at a time. */
        public void prefetch(List<String> keys) {
            var missing = keys.stream().filter(key -> !values.containsKey(key)).distinct().toList();
            if (!missing.isEmpty()) ask(missing);
        }

        /** Returns a Map, List, String, Long, BigDecimal or Boolean, or null if the key does not exist. */
        @SuppressWarnings("unchecked")
        public <T> T get(String key) {
            prefetch(List.of(key));
            return (T) values.get(key);
        }

        public boolean has(String key) {
            return get(key) != null;
        }

        public void set(String key, Object value) {
            values.put(key, value);
            written.add(key);
        }

        public void delete(String key) {
            set(key, null);
        }

        /** Lists all keys. The call then depends on every call that overlaps it, which makes the check slower. */
        public List<String> keys() {
            ask("all");
            return values.keySet().stream().filter(this::has).toList();
        }

        /** Returns a number below n. The model runs once for each. A model with "applies" cannot choose. */
        public int choose(int n) {
            if (n < 1) throw new IllegalArgumentException("choose needs at least one choice");
            boolean isNew = chosen.size() >= choices.size();
            for (int other = 1; isNew && other < n; other++) {
                var path = new ArrayList<>(chosen);
                path.add(other);
                otherChoices.add(path);
            }
            chosen.add(isNew ? 0 : choices.get(chosen.size()));
            return chosen.get(chosen.size() - 1);
        }

        private Map<String, Object> changesFrom(Map<?, ?> state) {
            Map<String, Object> changes = Json.copy(values);
            state.forEach((key, before) -> {
                if (!written.contains(key)) changes.remove(key, before); // This keeps a value that differs.
            });
            return changes;
        }
    }

    private static Object step(Model model, Map<?, ?> request) {
        var state = (Map<?, ?>) request.remove("state");
        var next = new ArrayList<Object>();
        var untried = new ArrayDeque<List<Integer>>(List.of(List.of()));
        while (!untried.isEmpty()) {
            var db = new Keys(state, Boolean.TRUE.equals(request.get("all")), untried.pop());
            Object out = null;
            try {
                out = Json.copy(model.apply(db, Json.copy(request)));
            } catch (Throwable error) {
                var frame = Arrays.stream(error.getStackTrace()).findFirst().map(top -> " at " + top);
                if (db.need == null) return Map.of("error", error + frame.orElse(""));
            }
            if (db.need != null) return Map.of("need", db.need);
            if (request.get("call").equals("apply")) {
                if (!db.chosen.isEmpty()) return Map.of("error", "a model that chooses must leave out \"applies\"");
                var reply = new HashMap<String, Object>(Map.of("state", db.changesFrom(state)));
                reply.put("out", out); // Map.of refuses null.
                return reply;
            }
            if (!request.containsKey("out") || Objects.equals(out, request.get("out"))) {
                next.add(db.changesFrom(state));
            } else if (db.chosen.isEmpty()) {
                return Map.of("next", next, "why", "the model returns " + Json.write(out));
            }
            untried.addAll(db.otherChoices);
        }
        return Map.of("next", next);
    }

    /** Answers Pinyon's requests. The description is a JSON object. */
    public static void serve(Model model, String description) {
        var described = new HashMap<Object, Object>(Map.of("initial", Map.of(), "keys", "on-demand", "batches", true));
        described.putAll((Map<?, ?>) Json.parse(description));
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(line -> {
            var request = (Map<?, ?>) Json.parse(line);
            Object reply = switch ((String) request.get("call")) {
                case "describe" -> described;
                case "batch" -> {
                    var steps = (List<?>) request.get("steps");
                    yield Map.of("replies", steps.stream().map(step -> step(model, (Map<?, ?>) step)).toList());
                }
                default -> step(model, request);
            };
            System.out.println(Json.write(reply)); // The line is ASCII.
            System.out.flush();
        });
    }
}
