# How to start shop.py. For a service that is already running, only the key http is needed.
cluster: shop
version: 1
nodes: 1
start: exec python3 "$PINYON_FILE_DIR/shop.py" "$PINYON_IP" 8080
url: http://$PINYON_IP:8080

http:
  setup:
    - {request: POST /carts, json: '{owner: $prefix}', as: cart}
    - {request: 'POST /carts/{$cart.id}/items', json: '{name: "tea"}'}
  cleanup:
    - {request: 'DELETE /carts/{$cart.id}'}

  add:    {request: 'POST /carts/{$cart.id}/items', json: '{name: "cup"}'}
  redeem: {request: 'POST /carts/{$cart.id}/coupons', json: '{code: "TEN"}'}

  cart: {request: 'GET /carts/{$cart.id}'}
