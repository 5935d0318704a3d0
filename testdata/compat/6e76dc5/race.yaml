# The service is the shop in cmd/compat_race_test.go.
http:
  setup:
    - {request: POST /carts, json: '{owner: $prefix}', as: cart}
    - {request: 'POST /carts/{$cart.id}/items', json: '{name: "tea"}'}
  cleanup:
    - {request: 'DELETE /carts/{$cart.id}'}

  add:    {request: 'POST /carts/{$cart.id}/items', json: '{name: "cup"}'}
  redeem: {request: 'POST /carts/{$cart.id}/coupon', json: '{code: "TEN"}'}

  cart: {request: 'GET /carts/{$cart.id}'}
