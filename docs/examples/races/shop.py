"""A small shop with one race, which shop.yaml finds. Start it with: python3 shop.py ADDRESS PORT"""
import json
import sys
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

Json = dict[str, Any]

carts: dict[str, Json] = {}
lock = threading.Lock()


def query() -> None:
    """Takes as long as a query to a database would."""
    time.sleep(0.01)


def add_item(cart: Json, item: Json) -> int:
    with lock:
        query()
        cart["items"].append({"id": str(uuid.uuid4()), "name": item["name"]})
        cart["total"] += 50
    return 200


def redeem(cart: Json, coupon: Json) -> int:
    if cart["coupon"]:  # The bug: this test belongs inside the lock.
        return 409
    with lock:
        query()
        cart["coupon"] = coupon["code"]
        cart["total"] -= 10
    return 200


def route(method: str, path: str, body: Json) -> tuple[int, Json]:
    if (method, path) == ("POST", "/carts"):
        cart_id = str(uuid.uuid4())
        carts[cart_id] = {"id": cart_id, "owner": body["owner"], "created": time.time(), "items": [], "coupon": None, "total": 0}
        return 201, carts[cart_id]
    cart_id, _, action = path.removeprefix("/carts/").partition("/")
    if cart_id not in carts:
        return 404, {"error": "no such cart"}
    if (method, action) == ("GET", ""):
        return 200, carts[cart_id]
    if (method, action) == ("DELETE", ""):
        return 200, carts.pop(cart_id)
    if (method, action) == ("POST", "items"):
        return add_item(carts[cart_id], body), {}
    if (method, action) == ("POST", "coupons"):
        return redeem(carts[cart_id], body), {}
    return 404, {"error": "no such route"}


class Handler(BaseHTTPRequestHandler):
    def answer(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, reply = route(self.command, self.path, json.loads(body or "{}"))
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(reply).encode())

    do_GET = do_POST = do_DELETE = answer


ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
