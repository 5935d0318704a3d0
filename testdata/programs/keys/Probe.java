import java.util.*;

/** Uses each feature of a kit's keys, for TestKeysOfTheKits. */
public class Probe {
    static Object probe(Service.Keys db, Map<String, Object> call) {
        String key = (String) call.get("in");
        switch ((String) call.get("f")) {
            case "get" -> { return db.get(key); }
            case "has" -> { return db.has(key); }
            case "set" -> db.set(key, 1);
            case "delete" -> db.delete(key);
            case "append" -> db.<Map<String, List<Object>>>get(key).get("items").add(1);
            case "list" -> {
                db.set("new", 1);
                db.delete("old");
                return db.keys();
            }
            case "prefetch" -> db.prefetch(List.of("a", "b", "b", "c"));
            case "swallow" -> {
                try {
                    return db.get(key);
                } catch (Throwable error) {
                    return db.get("fallback");
                } finally {
                    return "swallowed";
                }
            }
            case "choose" -> {
                db.<Map<String, List<Object>>>get(key).get("items").add(db.choose(2));
                return db.choose(2);
            }
            default -> throw new IllegalArgumentException("unknown operation");
        }
        return null;
    }

    public static void main(String[] args) {
        Service.serve(Probe::probe, "{\"name\": \"probe\", \"initial\": {\"a\": 1}}");
    }
}
