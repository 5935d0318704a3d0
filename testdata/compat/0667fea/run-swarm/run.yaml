run: 1
flags:
  - "store=kvraft"
  - "faults=swarm"
  - "seed=3"
  - "duration=3s"
  - "rate=20"
  - "keys=2"
  - "workload=counter"
  - "nodes=3"
  - "clients=6"
  - "mix=add=1,get=1"
  - "moving-clients=true"
