import java.util.*;

/** A model program for a library, whose server chooses the id of each loan. */
public class Library {
    static List<String> booksOf(Service.Keys db, Object member) {
        return db.<Map<String, List<String>>>get("member/" + member).get("books");
    }

    static Object borrow(Service.Keys db, Map<?, ?> in, Object id) {
        if (db.has("loan/" + in.get("book"))) return "taken";
        List<String> books = booksOf(db, in.get("member"));
        if (books.size() >= db.<Map<String, Long>>get("member/" + in.get("member")).get("limit")) return "over limit";
        if (id != null) { // After a timeout, nobody has seen the id.
            if (!(id instanceof Long) || db.has("id/" + id)) return "a new id";
            db.set("id/" + id, true);
        }
        var loan = new HashMap<String, Object>(Map.of("member", in.get("member")));
        loan.put("id", id);
        db.set("loan/" + in.get("book"), loan);
        books.add((String) in.get("book"));
        Collections.sort(books);
        return id;
    }

    static boolean giveBack(Service.Keys db, Object book, Object id) {
        Map<String, Object> loan = db.get("loan/" + book);
        // A loan whose id nobody has seen may have any id that is not in use.
        if (loan == null || (loan.get("id") == null ? db.has("id/" + id) : !loan.get("id").equals(id))) return false;
        db.set("id/" + id, true);
        db.delete("loan/" + book);
        booksOf(db, loan.get("member")).remove(book);
        return true;
    }

    static Object loans(Service.Keys db, Object member, Map<?, ?> recorded) {
        db.prefetch(booksOf(db, member).stream().map(book -> "loan/" + book).toList());
        var ids = new HashMap<String, Object>();
        for (String book : booksOf(db, member)) {
            Object known = db.<Map<String, Object>>get("loan/" + book).get("id");
            ids.put(book, known == null ? recorded.get(book) : known);
        }
        return ids;
    }

    static Object library(Service.Keys db, Map<String, Object> call) {
        var in = (Map<?, ?>) call.get("in");
        return switch ((String) call.get("f")) {
            case "borrow" -> borrow(db, in, call.get("out"));
            case "return" -> giveBack(db, in.get("book"), in.get("id"));
            case "loans" -> loans(db, in.get("member"), (Map<?, ?>) call.getOrDefault("out", Map.of()));
            case "count" -> db.keys().stream().filter(key -> key.startsWith("loan/")).count();
            default -> throw new IllegalArgumentException("unknown operation");
        };
    }

    public static void main(String[] args) {
        Service.serve(Library::library, """
            {"name": "library", "accepts_edited_states": true, "reads": ["loans", "count",
             {"f": "borrow", "out": "taken"}, {"f": "borrow", "out": "over limit"}, {"f": "return", "out": false}]}""");
    }
}
